// Keeps the key file of an agent equal to its keyring: members change keys while it runs, and after
// a restart the old keys would cut it off. If the file cannot be written, the log says what to do.

import { accessSync, constants, realpathSync, statSync } from 'node:fs'
import type { Node } from '../../host/api/node-api.ts'
import { AS_INTERNAL } from '../../host/base/reserved-names.ts'
import { KEY_STORAGE_REQUEST, type KeyStorage } from '../../host/members/keys/key-storage.ts'
import { reasonOf } from '../contract.ts'
import { warning } from '../doctor/findings.ts'
import type { Finding } from '../http/shapes.ts'
import type { AgentLog } from '../log.ts'
import { keysIn } from '../settings/keys.ts'
import { readSecretFile, rewriteSecretFile } from '../settings/secret-file.ts'
import { type Settings, textOf } from '../settings/settings.ts'
import { visible } from '../terminal/text.ts'

export interface KeyFileParts {
  readonly settings: Pick<Settings, 'byKey' | 'keyring' | 'keysFrom'>
  readonly log: Pick<AgentLog, 'info' | 'warn'>
}

/** Stores each change of a node's keys, until `stop`. */
export class KeyFile {
  readonly stop: () => void
  readonly #parts: KeyFileParts
  readonly #keysFrom: string
  #keys: readonly string[]
  /** Why the current keys could not be stored, if so. */
  #problem: string | undefined

  constructor({ keys, onRequest }: Pick<Node, 'keys' | 'onRequest'>, parts: KeyFileParts) {
    this.#parts = parts
    this.#keysFrom = parts.settings.keysFrom ?? 'its configuration'
    this.#keys = parts.settings.keyring
    this.stop = keys.onChange((ring) => this.#changed(ring))
    onRequest(
      KEY_STORAGE_REQUEST,
      (): KeyStorage => {
        const isStored = this.#isFile && this.#problem === undefined
        return { by: isStored ? 'file' : 'nobody', source: this.#keysFrom }
      },
      AS_INTERNAL,
    )
  }

  /** Returns a finding for doctor if a restart would cut this agent off. */
  findings(): readonly Finding[] {
    if (this.#problem === undefined) return []
    const message = `${visible(this.#keysFrom)} does not hold the encryption keys that are in use: ${visible(this.#problem, 300)}`
    return [warning('key-file', message, 'add the new key there by hand before the next restart')]
  }

  get #isFile(): boolean {
    return this.#keysFrom === textOf(this.#parts.settings.byKey, 'keyringFile')
  }

  #changed(ring: readonly Uint8Array[]): void {
    const { log } = this.#parts
    const now = ring.map((key) => Buffer.from(key).toString('base64'))
    this.#problem = this.#isFile
      ? storeKeys(this.#keysFrom, this.#keys, now)
      : 'the agent can only update a key file'
    this.#keys = now
    const keysFrom = this.#keysFrom
    if (this.#problem === undefined) log.info({ keysFrom }, 'wrote the new encryption keys')
    else {
      const text = 'the encryption keys have changed, but a restart would load the old ones'
      const next = 'add the new key there by hand'
      log.warn({ keysFrom, reason: this.#problem, next }, text)
    }
  }
}

/** Replaces the keys `before` by `now` and keeps others in the file. Returns a problem, if any. */
export function storeKeys(
  file: string,
  before: readonly string[],
  now: readonly string[],
): string | undefined {
  try {
    // Replace the file itself, not a link to it, and never a file that is meant to be read-only.
    const path = realpathSync(file)
    accessSync(path, constants.W_OK)
    if ((statSync(path).mode & 0o200) === 0) return 'the file is read-only'
    const text = readSecretFile(path, process.platform)
    const there = keysIn(file, text)
    const added = there.filter((key) => !before.includes(key) && !now.includes(key))
    const wanted = [...now, ...added]
    if (there.join() !== wanted.join()) rewriteSecretFile(path, textOfKeys(wanted, text))
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}

/** Formats keys as the file had them, with the comments at its head. */
function textOfKeys(keys: readonly string[], before: string): string {
  if (/^\s*[[{]/.test(before)) return `${JSON.stringify(keys, undefined, 2)}\n`
  const [head = ''] = /^(?:\s*#.*\r?\n)*/.exec(before) ?? []
  return `${head}${keys.join('\n')}\n`
}
