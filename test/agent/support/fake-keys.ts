// Encryption keys as the agent's tests see them: a ring that all members share, with ids that count up.

import type { KeyChanged, NodeKeys } from '../../../src/host/api/keys-api.ts'

export class FakeKeys implements NodeKeys {
  /** Members that are in the way of each step. */
  silent: readonly string[] = []
  ids: readonly string[] = ['00000000000000a1']
  readonly #names: () => readonly string[]
  readonly #listeners = new Set<(keyring: readonly Uint8Array[]) => void>()

  constructor(names: () => readonly string[]) {
    this.#names = names
  }

  readonly list: NodeKeys['list'] = async () => ({
    keys: this.ids.map((id, at) => ({
      id,
      heldBy: this.#names(),
      usedBy: at === 0 ? this.#names() : [],
      messages: at === 0 ? 1234 : 0,
    })),
    ...this.#gaps(),
  })

  readonly install: NodeKeys['install'] = async (key) => this.#change([...this.ids, idOf(key)], key)

  readonly use: NodeKeys['use'] = async (key) =>
    this.#change([idOf(key), ...this.ids.filter((id) => id !== idOf(key))], key)

  readonly remove: NodeKeys['remove'] = async (key) =>
    this.#change(
      this.ids.filter((id) => id !== idOf(key)),
      key,
    )

  readonly onChange: NodeKeys['onChange'] = (listener) => {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Another member has changed the keys. */
  tell(keyring: readonly Uint8Array[]): void {
    for (const listener of this.#listeners) listener(keyring)
  }

  #change(ids: readonly string[], key: string | Uint8Array): KeyChanged {
    this.ids = [...new Set(ids)]
    return { id: idOf(key), done: this.#names(), ...this.#gaps() }
  }

  #gaps() {
    return { silent: this.silent, cannotSay: [], refused: [], away: [] }
  }
}

/** Ids stand for themselves, and keys for their first byte. */
function idOf(key: string | Uint8Array): string {
  if (typeof key === 'string' && /^[0-9a-f]{16}$/.test(key)) return key
  const [first = 0] = typeof key === 'string' ? Buffer.from(key, 'base64') : key
  return first.toString(16).padStart(16, '0')
}
