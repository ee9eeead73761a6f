// A node that stores nothing. It says so in its marks. If that was not its choice, it refuses to write shared
// values unless another member keeps them.

import { HearsayError, MARK, type MemberView } from '../../../core/index.ts'
import type { DiskReport } from '../../reports/activity/sources.ts'
import { isPeer, type Storage, type StorageParts } from './storage.ts'

/** `reason` says why the default folder is unusable. Without it, the application has chosen `durability: 'none'`. */
export interface Unstored {
  readonly reason?: string | undefined
}

export class NoStorage implements Storage {
  readonly isComplete = true
  readonly isKeeping = false
  readonly #parts: StorageParts
  readonly #unstored: Unstored | undefined
  /** The other living members that keep values. */
  readonly #keepers = new Set<string>()

  /** A virtual node has no `unstored`, and announces nothing. */
  constructor(parts: StorageParts, unstored: Unstored | undefined) {
    this.#parts = parts
    this.#unstored = unstored
  }

  get refusal(): HearsayError | undefined {
    const reason = this.#unstored?.reason
    if (reason === undefined || this.#keepers.size > 0) return undefined
    const choices =
      "pass state: { store: postgresStore(pool) } from hearsay/postgres, or state: { dataDir } with a volume, or state: { durability: 'none' } if the values may be lost"
    const text = `no member can store the value, so a stop of all members would lose it: ${reason}; ${choices}`
    return new HearsayError('HEARSAY_DISK_FAILED', text, { reason: 'no-storage' })
  }

  started(): void {
    if (this.#unstored) this.#parts.commands.tell({ kind: 'add-marks', marks: MARK.storesNothing })
  }

  memberSeen(member: MemberView): void {
    if (isPeer(member, this.#parts.config.name) && !member.marks?.includes(MARK.storesNothing))
      this.#keepers.add(member.name)
    else this.#keepers.delete(member.name)
  }

  report(): DiskReport | undefined {
    if (this.#unstored?.reason === undefined) return undefined
    return { place: 'nowhere', hasValues: this.#parts.machine.state.hasLastingValue() }
  }

  begin(): void {}
  keep(): void {}
  complete = () => undefined
  settled = () => undefined
  close = () => Promise.resolve(undefined)
  counters = () => ({})
}
