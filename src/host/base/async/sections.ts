// Tells which callback of a lock a write belongs to, by its async context. Other work of the process may write
// at the same time, and must not delay a section that has written nothing.

/** Undefined in a browser, where each section counts as a writer. */
const AsyncLocalStorage =
  globalThis.process?.getBuiltinModule?.('node:async_hooks').AsyncLocalStorage

export class Section {
  hasWritten = AsyncLocalStorage === undefined
}

export class Sections {
  readonly #present = AsyncLocalStorage && new AsyncLocalStorage<Section>()

  run<A, T>(section: Section, callback: (argument: A) => T, argument: A): T {
    return this.#present ? this.#present.run(section, callback, argument) : callback(argument)
  }

  /** Only the innermost section counts, since its lock confirms the write before the outer one goes on. */
  noteWrite(): void {
    const section = this.#present?.getStore()
    if (section !== undefined) section.hasWritten = true
  }
}
