// Lets `instanceof` accept the objects of every copy of a class. Bundlers and workspaces load this package
// several times, and Jest loads it twice: for `import` and for `require`.

/** Call it in a static block. Subclasses keep the usual rule. */
export function brand(type: { readonly prototype: object }, name: string): void {
  const mark = Symbol.for(name)
  function hasInstance(this: unknown, value: unknown): boolean {
    if (this === type) return mark in Object(value)
    return Function.prototype[Symbol.hasInstance].call(this, value)
  }
  Object.defineProperty(type.prototype, mark, { value: true })
  Object.defineProperty(type, Symbol.hasInstance, { value: hasInstance })
}
