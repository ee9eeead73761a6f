// The questions of a node to other members: a round trip, their view of the cluster, and whether
// they have received an event.

import type { Millis } from '../../core/index.ts'
import type { Logger, Node } from '../api/node-api.ts'
import { checkName } from '../base/arguments.ts'
import type { Commands } from '../base/async/commands.ts'
import { pause } from '../base/async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import { checkOptions } from '../base/option-names.ts'
import { parseEventId } from '../base/payload.ts'
import type { Reader } from './member-reads.ts'
import { coverageReport, viewReport } from './reports.ts'

export interface QuestionParts {
  readonly commands: Commands
  readonly reader: Reader
  readonly clock: Clock
  readonly logger: Logger
  readonly probeTimeoutMs: Millis
  readonly protocolTo: (name: string) => 'udp' | 'tcp'
}

/** The default time for questions about views and events. */
const ASK_MS = 2_000
/** The time between two questions about an event that is still spreading. */
const ASK_AGAIN_MS = 50

/** A packet over TCP may need a round trip to connect and one to greet, before its own. */
const TCP_ROUND_TRIPS = 3

/** The default time for the accusers of a member, and the most accusers that are asked. */
const CASE_MS = 500
const ACCUSERS_MAX = 8

type Questions = Pick<Node, 'investigate' | 'ping' | 'views' | 'coverage'>

export function questionsOf(parts: QuestionParts): Questions {
  const { commands, reader, clock, probeTimeoutMs } = parts
  return {
    async investigate(name, waiting = {}) {
      checkName('name', name)
      checkOptions('investigate', waiting)
      const { signal, timeoutMs = CASE_MS } = waiting
      const names = reader.accusersOf(name).slice(0, ACCUSERS_MAX)
      if (names.length === 0) return reader.why(name)
      const command = { kind: 'ask-case', about: name, names, timeoutMs } as const
      const { evidence } = await commands.ask(command, 'case', { signal })
      return reader.why(name, evidence)
    },
    async ping(name, waiting = {}) {
      checkName('name', name)
      checkOptions('ping', waiting)
      const isTcp = parts.protocolTo(name) === 'tcp'
      const { signal, timeoutMs = probeTimeoutMs * (isTcp ? TCP_ROUND_TRIPS : 1) } = waiting
      const endMs = clock.now() + timeoutMs
      let { rttMs } = await commands.ask({ kind: 'ping', name, timeoutMs }, 'rtt', { signal })
      // The first ping may have waited for its connection, so a second one measures the round trip.
      if (isTcp) {
        const leftMs = Math.min(probeTimeoutMs + rttMs, endMs - clock.now())
        const again = await commands.outcome({ kind: 'ping', name, timeoutMs: leftMs }, { signal })
        if (again.kind === 'rtt') rttMs = again.rttMs
      }
      return { rttMs, protocol: parts.protocolTo(name) }
    },
    async views(waiting = {}) {
      checkOptions('views', waiting)
      const { signal, timeoutMs = ASK_MS } = waiting
      const outcome = await commands.ask({ kind: 'ask-views', timeoutMs }, 'views', { signal })
      return viewReport(reader.ownView(), outcome)
    },
    async coverage(id, waiting = {}) {
      checkOptions('coverage', waiting)
      const { signal, timeoutMs = ASK_MS } = waiting
      const command = { kind: 'ask-event', event: parseEventId(id), timeoutMs } as const
      const endMs = clock.now() + timeoutMs
      // A new event may still be spreading: ask until all members have it, or the time is over.
      for (;;) {
        const outcome = await commands.ask(command, 'coverage', { signal })
        const isOver = clock.now() + ASK_AGAIN_MS >= endMs
        if (outcome.missing.length === 0 || isOver) {
          return coverageReport(id, reader.cannotSay(), outcome)
        }
        await pause(clock, ASK_AGAIN_MS)
      }
    },
  }
}
