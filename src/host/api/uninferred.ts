// Helpers for the public types, which are no exports of the package.

/** Keeps an argument from deciding `T`. It is `NoInfer` for compilers before TypeScript 5.4. */
export type Uninferred<T> = [T][T extends unknown ? 0 : never]

/** No value has this type, so only an argument of the type `any` fits it. */
export type Untyped = { readonly untyped: never }
