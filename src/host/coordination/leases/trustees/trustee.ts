// Acts for processes that have left the cluster while their runs go on (lifeline.ts). Passes their
// renewals and ends on to the present voters, and frees their keys when they exit.
//
// Invariant: an exit frees the same keys as a crash does, and no others. The evidence is a connection that
// the other side has closed, and has not opened again to any member. A reset alone proves nothing: the process
// may be blocked, or reach only its other trustee.

import { isDepartedName } from '../../../../core/base/departed-name.ts'
import type { Address, Config } from '../../../../core/index.ts'
import type { Alarm } from '../../../base/clock.ts'
import { ExpiringRows } from '../../../base/expiring-rows.ts'
import type { CoordinationHost } from '../../base/host.ts'
import type { Council } from '../../council/council.ts'
import { CLAIMS_MAX, type Claim } from '../protocol/claims.ts'
import type { VoterClient } from '../protocol/voter-client.ts'
import { CANDIDATES_MAX, readReport, TRUSTEE_REQUEST, writeAnswer } from './trustee-messages.ts'

const CONNECTED_REQUEST = 'hearsay:once-connected'
/** The time to connect again. It covers a short block and a lost SYN. */
const RECONNECT_MS = 1900

export interface TrusteeParts {
  readonly host: CoordinationHost
  readonly client: VoterClient
  readonly council: Council
  /** Brings a claim to a quorum, for as long as it is wanted. */
  readonly report: (claim: Claim, isWanted?: () => boolean) => void
  readonly config: Config
  /** If not, a closed connection counts only as silence. */
  readonly showsExits: boolean
  readonly isConnected: (name: string) => boolean
  readonly isLeaving: () => boolean
  readonly onRecords: (records: readonly unknown[]) => void
}

export class Trustee {
  readonly #parts: TrusteeParts
  readonly #runs = new ExpiringRows<Claim & { readonly process: string }>(CLAIMS_MAX)
  readonly #alarmByProcess = new Map<string, Alarm>()

  constructor(parts: TrusteeParts) {
    this.#parts = parts
    parts.host.onRequest(TRUSTEE_REQUEST, ({ from, text }) => this.#answer(from, text))
    parts.host.onRequest(CONNECTED_REQUEST, ({ text }) => `${parts.isConnected(text)}`)
  }

  /** Whether no exit waits for its verdict. */
  get isIdle(): boolean {
    return this.#alarmByProcess.size === 0
  }

  connectionLost(process: string): void {
    if (!isDepartedName(process) || this.#freedByExit(process).length === 0) return
    const { clock } = this.#parts.host
    const alarm: Alarm = clock.alarm(() => void this.#judge(process, alarm))
    this.#alarmByProcess.get(process)?.clear()
    this.#alarmByProcess.set(process, alarm)
    alarm.set(clock.now() + RECONNECT_MS)
  }

  close(): void {
    for (const alarm of this.#alarmByProcess.values()) alarm.clear()
    this.#alarmByProcess.clear()
  }

  #answer(process: string, text: string): string {
    const { host, isLeaving, onRecords } = this.#parts
    const { put, free, records } = readReport(text, host.clock.now())
    onRecords(records)
    for (const claim of put) this.#put(claim, process)
    for (const claim of free) this.#free(claim)
    return writeAnswer({ members: candidatesOf(host, process), isLeaving: isLeaving() })
  }

  #put(claim: Claim, process: string): void {
    const { client, host, report } = this.#parts
    if (claim.stage === 'done') {
      this.#runs.delete(claim.run)
      return report(claim)
    }
    this.#runs.set(claim.run, { process, ...claim }, host.clock.now())
    // A roll call collects this copy if all seats have ended.
    client.send(host.selfName, { put: claim })
    report(claim, () => this.#runs.get(claim.run, host.clock.now())?.untilMs === claim.untilMs)
  }

  #free({ key, run, token, traces }: Claim): void {
    const { client, council, host } = this.#parts
    this.#runs.delete(run)
    for (const member of new Set([...council.seatsFor(key), host.selfName]))
      client.send(member, { free: { key, run, token, traces }, hasWon: true })
  }

  async #judge(process: string, alarm: Alarm): Promise<void> {
    const { isConnected } = this.#parts
    const isAlive = isConnected(process) || (await this.#isConnectedElsewhere(process))
    if (this.#alarmByProcess.get(process) !== alarm) return
    this.#alarmByProcess.delete(process)
    if (isConnected(process)) return
    if (isAlive) this.connectionLost(process)
    else for (const claim of this.#freedByExit(process)) this.#free(claim)
  }

  async #isConnectedElsewhere(process: string): Promise<boolean> {
    const { config, host } = this.#parts
    const waiting = { timeoutMs: config.probeTimeoutMs }
    const answers = await Promise.allSettled(
      [...candidatesOf(host, process).keys()].map((member) =>
        host.request(member, CONNECTED_REQUEST, process, waiting),
      ),
    )
    return answers.some((one) => one.status === 'fulfilled' && one.value.text === 'true')
  }

  #freedByExit(process: string): readonly Claim[] {
    const { host, showsExits } = this.#parts
    return showsExits
      ? this.#runs.filter((claim) => claim.process === process, host.clock.now())
      : []
  }
}

/** The members that can be trustees of a process. Each process begins with others. */
export function candidatesOf({ roster }: CoordinationHost, process: string): Map<string, Address> {
  const views = roster.nearest(process, CANDIDATES_MAX).flatMap((name) => roster.view(name) ?? [])
  return new Map(views.map(({ name, address }) => [name, address]))
}
