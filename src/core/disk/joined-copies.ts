// Joins the shared feeds of several state files one by one, so that a start holds each value once.
//
// The rule is that of a full sync: an entry stays unless another file has seen its version and no longer holds it.

import type { KeptCopy, KeptEntry } from './records.ts'

export class JoinedCopies {
  readonly #copyById = new Map<string, KeptCopy>()

  /** Ascending by generation. */
  get copies(): readonly KeptCopy[] {
    return [...this.#copyById.values()].sort((one, other) => one.generation - other.generation)
  }

  add(copies: readonly KeptCopy[]): void {
    for (const copy of copies) {
      const held = this.#copyById.get(copyIdOf(copy))
      this.#copyById.set(copyIdOf(copy), held === undefined ? copy : joined(held, copy))
    }
  }
}

export const copyIdOf = ({ name, generation }: KeptCopy): string => `${generation} ${name}`

function joined(held: KeptCopy, added: KeptCopy): KeptCopy {
  const [heldVersions, addedVersions] = [versionsOf(held), versionsOf(added)]
  const stays = ({ key, version }: KeptEntry) =>
    version >= (addedVersions.get(key) ?? added.base + 1)
  const isNew = ({ key, version }: KeptEntry) =>
    version > Math.max(held.base, heldVersions.get(key) ?? 0)
  const entries = [...held.entries.filter(stays), ...added.entries.filter(isNew)]
  const further = added.base > held.base ? added : held
  return {
    ...further,
    gcFloor: Math.max(held.gcFloor, added.gcFloor),
    emptyDay: entries.length === 0 ? further.emptyDay : undefined,
    entries: entries.sort((one, other) => one.version - other.version),
  }
}

const versionsOf = ({ entries }: KeptCopy) =>
  new Map(entries.map(({ key, version }) => [key, version]))
