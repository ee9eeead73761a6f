// Logs the errors of listeners and handlers: each one once a minute, and then the number of its repeats.
// Errors beyond the limits count as repeats of one further kind, so the log states every error or its number.

import { MINUTE_MS } from '../../../core/base/log-gate.ts'
import type { Millis } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import { failureOf } from '../../base/failure.ts'

/** The most different errors in a minute: of one listener with one code, and of the node. */
const GROUP_KINDS_MAX = 20
const KINDS_MAX = 256
/** An error that goes on comes again within this time, and its line carries the count. */
const GRACE_MS = 1000

interface Kind {
  readonly group: string
  readonly endMs: Millis
  repeats: number
  /** The fields of the last repeat. */
  last?: object
}

export class ErrorLog {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #kindByKey = new Map<string, Kind>()
  readonly #deadline: Deadline

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock
    this.#logger = logger
    this.#deadline = new Deadline(clock, () => this.#flush(clock.now()))
  }

  write(err: unknown, listener: string): void {
    const nowMs = this.#clock.now()
    const { code, message } = failureOf(err)
    const group = `${listener} ${code}`
    const key = this.#keyOf(group, message)
    const known = this.#kindByKey.get(key)
    if (known !== undefined && nowMs < known.endMs) {
      known.repeats++
      known.last = { listener, err }
      return
    }
    const endMs = nowMs + MINUTE_MS
    this.#kindByKey.set(key, { group, endMs, repeats: 0 })
    this.#deadline.by(endMs + GRACE_MS)
    const fields = known?.repeats ? { listener, err, repeats: known.repeats } : { listener, err }
    this.#logger.error(fields, 'a listener threw an error; the node continues')
  }

  /** Writes the counts of the minutes that have not ended. */
  close(): void {
    this.#deadline.stop()
    this.#flush(Number.POSITIVE_INFINITY)
  }

  /** Errors of a group are the same if their messages differ only in numbers. */
  #keyOf(group: string, message: string): string {
    const kinds = this.#kindByKey
    const key = `${group} ${message.replace(/\d+/g, '0')}`
    if (kinds.has(key)) return key
    if (kinds.size >= KINDS_MAX) return ''
    const ofGroup = [...kinds.values()].filter((kind) => kind.group === group)
    return ofGroup.length < GROUP_KINDS_MAX ? key : group
  }

  #flush(nowMs: Millis): void {
    for (const [key, { endMs, repeats, last }] of this.#kindByKey) {
      if (nowMs < endMs + GRACE_MS) {
        this.#deadline.by(endMs + GRACE_MS)
        continue
      }
      this.#kindByKey.delete(key)
      if (repeats > 0)
        this.#logger.error(
          { repeats, ...last },
          'a listener threw further errors; this was the last one',
        )
    }
  }
}
