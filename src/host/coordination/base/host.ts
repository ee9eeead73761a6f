// What the parts of coordination need from the node that they belong to.

import type { Millis } from '../../../core/index.ts'
import type { NodeMessages } from '../../api/messages-api.ts'
import type { Logger, Node } from '../../api/node-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import type { CallLimits } from '../../base/call-table.ts'
import type { Clock } from '../../base/clock.ts'
import { requiredPart } from '../../base/copies.ts'
import type { Requests } from '../../messaging/requests/requests.ts'
import type { Paths } from '../../network/links/paths.ts'
import type { Roster } from './roster.ts'

export interface CoordinationHost extends Pick<NodeMessages, 'request' | 'onRequest'> {
  readonly clock: Clock
  /** When a timer with this period rings next, so that it shares a wake-up with the probes. */
  readonly nextTurn: (everyMs: Millis) => Millis
  readonly logger: Logger
  readonly limits: CallLimits
  readonly borrowLink: (name: string) => void
  /** Writes the messages that were sent so far, which the links would otherwise do in a microtask. */
  readonly writeLinks: () => void
  readonly paths: Pick<
    Paths,
    | 'check'
    | 'broken'
    | 'faultOf'
    | 'doubted'
    | 'hasFaults'
    | 'isDoubted'
    | 'onChange'
    | 'unlessDoubted'
    | 'settleUnlessDoubted'
    | 'isLate'
    | 'lateAfterMs'
    | 'patienceMs'
    | 'graceMs'
    | 'whenLate'
  >
  readonly selfName: string
  /** Identifies this run of the process. */
  readonly processId: string
  readonly roster: Roster
  readonly beginRequest: Requests['begin']
  /** Sends a request that wants no answer. */
  readonly tell: (to: string, name: string, text: string) => void
  /** Resolves once this node has joined, or is alone by design. */
  readonly ready: (waiting: Waiting) => Promise<unknown>
}

/** The property of a node with its host. A bundler may give an adapter another copy of this file. */
export const HOST: unique symbol = Symbol.for('hearsay.coordination-host.1')

export function hostOf(node: Node): CoordinationHost {
  return requiredPart(node, HOST)
}
