// Logs the broken paths to living members. A path to a lost host is broken too, so a line waits until
// the member answers pings, or until it would have failed.

import type { Millis, Reads } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import { adviceBetween } from '../../base/address-families.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import type { PathFault, Paths } from './paths.ts'

export interface PathLogParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly machine: Pick<Reads, 'memberView'>
  readonly selfName: string
}

/** The age of a fault at its line. A proxy that starts after its process needs some seconds. */
const ANSWERING_MS = 8000
const SILENT_MS = 15_000
/** A node without TCP has a broken path to every member, so lines keep this distance. */
const LOOK_MS = 1000
const CHECK_PATH = 'check the firewalls, routes and proxies between the two'

export function protocolsOf({ answersPings }: PathFault): string {
  return answersPings ? 'TCP' : 'TCP and UDP'
}

export class PathLog {
  readonly #parts: PathLogParts
  readonly #paths: Paths
  readonly #alarm: Deadline
  readonly #unlogged = new Set<string>()
  readonly #logged = new Set<string>()

  constructor(parts: PathLogParts, paths: Paths) {
    this.#parts = parts
    this.#paths = paths
    this.#alarm = new Deadline(parts.clock, () => this.#look())
    paths.onChange((name) => this.#changed(name))
  }

  stop(): void {
    this.#alarm.stop()
  }

  #changed(member: string): void {
    const { clock, logger, selfName } = this.#parts
    if (this.#paths.faultOf(member) !== undefined) {
      this.#unlogged.add(member)
      return this.#alarm.by(clock.now() + LOOK_MS)
    }
    this.#unlogged.delete(member)
    if (this.#logged.delete(member) && this.#isAlive(member))
      logger.info({ from: selfName, member }, 'this node can connect to a member again')
  }

  #look(): void {
    const { clock, logger, machine, selfName } = this.#parts
    if (this.#unlogged.size > 0) this.#alarm.by(clock.now() + LOOK_MS)
    for (const member of this.#unlogged) {
      const fault = this.#paths.faultOf(member)
      if (fault === undefined || !this.#isAlive(member) || clock.now() < dueMs(fault)) continue
      this.#unlogged.delete(member)
      this.#logged.add(member)
      const { address, reason: why } = fault
      const ours = machine.memberView(selfName)?.address
      const advice = adviceBetween(address, ours, CHECK_PATH)
      return logger.warn(
        { from: selfName, member, address: String(address), protocol: protocolsOf(fault), why },
        `this node cannot connect to a living member over TCP, so calls that name it fail; ${advice}`,
      )
    }
  }

  #isAlive(member: string): boolean {
    return this.#parts.machine.memberView(member)?.status === 'alive'
  }
}

function dueMs({ answersPings, sinceMs }: PathFault): Millis {
  return sinceMs + (answersPings ? ANSWERING_MS : SILENT_MS)
}
