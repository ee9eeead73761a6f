// Carries one kind of event from a part of a node to the parts that are built after it.

export class Emitter<Args extends readonly unknown[] = []> {
  readonly #listeners: ((...args: Args) => void)[] = []

  /** A listener stays for the life of the node. Its errors reach the caller of `emit`. */
  on(listener: (...args: Args) => void): void {
    this.#listeners.push(listener)
  }

  readonly emit = (...args: Args): void => {
    for (const listener of this.#listeners) listener(...args)
  }
}
