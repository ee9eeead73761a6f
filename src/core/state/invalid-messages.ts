// Ignores the state messages of a member for one minute after 20 invalid ones within a minute.
// Messages with a wrong checksum do not count: they were damaged on the way.

interface Row {
  count: number
  sinceMs: number
  /** Messages are ignored until then. */
  untilMs: number
}

const FAULTS_MAX = 20
const WINDOW_MS = 60_000
const IGNORED_MS = 60_000

export class InvalidMessages {
  readonly #rowByName = new Map<string, Row>()

  /** Counts an invalid message. Returns whether the member is ignored from now on. */
  note(name: string, nowMs: number): boolean {
    const last = this.#rowByName.get(name)
    const isRecent = last !== undefined && nowMs - last.sinceMs < WINDOW_MS
    const row = isRecent ? last : { count: 0, sinceMs: nowMs, untilMs: 0 }
    const isTooMany = ++row.count >= FAULTS_MAX
    const ignored = { count: 0, sinceMs: nowMs, untilMs: nowMs + IGNORED_MS }
    this.#rowByName.set(name, isTooMany ? ignored : row)
    return isTooMany
  }

  isIgnored(name: string, nowMs: number): boolean {
    return (this.#rowByName.get(name)?.untilMs ?? 0) > nowMs
  }

  forget(name: string): void {
    this.#rowByName.delete(name)
  }
}
