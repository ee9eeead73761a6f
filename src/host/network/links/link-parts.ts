// What a link needs from its node, and what the node gets from it.

import type { Address, Millis, StreamId } from '../../../core/index.ts'
import type { WireSettings } from '../../../core/wire/index.ts'
import type { Clock } from '../../base/clock.ts'
import type { Transport } from '../../base/transport.ts'
import type { MessageLimits } from './limits.ts'
import type { Parcel } from './parcel.ts'
import type { Paths } from './paths.ts'
import type { SessionEnd } from './session.ts'
import type { SharedFrames } from './shared-frames.ts'
import type { Verdict } from './verdict.ts'
import type { Watch } from './watch.ts'

/** Several messages in one. Each call of `deliverNext` delivers one of them. */
export interface Burst {
  readonly count: number
  deliverNext(): void
}

/** The part of a node that uses its links. */
export interface LinkUser {
  /** Passes a message to its listeners. */
  deliver(message: Uint8Array, from: string): Verdict
  /** Whether a received message overtakes those that wait for their listeners. */
  isUrgent(message: Uint8Array, from: string): boolean
  /** The message that must precede those of the application. A link sends it again whenever it is another object. */
  markMessage(): Parcel | undefined
  /** The wait of a message that has just arrived, and of those behind it. It never rejects. */
  waitBefore(message: Uint8Array): Promise<unknown> | undefined
  /** The wait of the messages behind a delivered one, if they must wait. It never rejects. */
  waitAfter(message: Uint8Array, from: string): Promise<unknown> | undefined
  /** Undefined unless the message consists of several. `deliver` then gets it after those. */
  burstIn(message: Uint8Array, from: string): Burst | undefined
  sessionEnded(end: SessionEnd): void
  /** `Links.canConnect` has another answer for this member. */
  pathChanged(name: string): void
  /** The member has answered after a long silence. */
  waitedFor(name: string): void
  /** After how much silence a ping must check the session. Infinity if nothing depends on it. */
  pingAfterMs(name: string): Millis
}

/** What the links of a node share. */
export interface LinkParts extends Pick<LinkUser, 'deliver' | 'sessionEnded'> {
  readonly user: Omit<LinkUser, 'deliver' | 'sessionEnded'>
  readonly selfName: string
  readonly clock: Clock
  readonly transport: Transport
  readonly wire: WireSettings
  readonly limits: MessageLimits
  /** How long messages wait for a connection. */
  readonly timeoutMs: Millis
  /** The address of a living member. */
  readonly addressOf: (name: string) => Address | undefined
  /** The id of the next stream that the link to this member opens; its inputs come to that link. */
  readonly claim: (name: string) => StreamId
  readonly release: (stream: StreamId) => void
  readonly countSent: () => void
  readonly noteWait: (name: string, waitedMs: Millis) => void
  readonly shared: SharedFrames
  readonly watch: Watch
  readonly paths: Paths
  /** Forgets a link that has ended. */
  readonly remove: (name: string) => void
  /** A number that no link of this name had before, in this process or an earlier one. */
  readonly takeSessionId: () => number
  /** For how long this process has run without forgetting a session. */
  readonly remembersMs: () => Millis
}
