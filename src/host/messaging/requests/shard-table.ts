// Keeps one value for each group of keys within a scope: a set of tags and, for a lane, a handler.
// Each keyed request looks its shard up, so that builds no text, and adds no entry to a map.

import { GROUPS } from '../../base/key-groups.ts'
import type { Tags } from './routes.ts'

/** Beyond so many scopes, a new one removes the empty ones. */
const KEPT_SCOPES_MAX = 64

interface Scope<T> {
  readonly values: (T | undefined)[]
  size: number
}

/** No name of a handler has half a surrogate pair, so the two forms never meet. */
export function scopeOf(name: string, tags: Tags, origin?: string): string {
  return (tags ?? origin) === undefined ? name : `\ud800${JSON.stringify([name, tags, origin])}`
}

export class ShardTable<T> {
  size = 0
  readonly #scopes = new Map<string, Scope<T>>()

  get(scope: string, group: number): T | undefined {
    return this.#scopes.get(scope)?.values[group]
  }

  /** Undefined removes the value. */
  set(scope: string, group: number, value: T | undefined): void {
    const entry = this.#scopes.get(scope) ?? this.#add(scope)
    const change = Number(value !== undefined) - Number(entry.values[group] !== undefined)
    entry.values[group] = value
    entry.size += change
    this.size += change
  }

  values(): readonly T[] {
    const used = [...this.#scopes.values()].filter(({ size }) => size > 0)
    return used.flatMap(({ values }) => values.filter((value) => value !== undefined))
  }

  #add(scope: string): Scope<T> {
    if (this.#scopes.size >= KEPT_SCOPES_MAX)
      for (const [other, { size }] of this.#scopes) if (size === 0) this.#scopes.delete(other)
    const entry = { values: new Array<T | undefined>(GROUPS).fill(undefined), size: 0 }
    this.#scopes.set(scope, entry)
    return entry
  }
}
