// Simulates a Serf agent for the core of a rig: joins it, sends intents and queries, and reads the
// answers.

import type { CoreOptions } from '../../../src/core/contract/config.ts'
import type { Effect } from '../../../src/core/contract/io.ts'
import { encodeMessage, type NodeState } from '../../../src/core/wire/messages.ts'
import {
  decodeSerfMessage,
  encodeSerfMessage,
  type SerfMessage,
  type SerfState,
} from '../../../src/core/wire/serf-messages.ts'
import { packStream, StreamReader } from '../../../src/core/wire/stream.ts'
import { aliveOf, peerAddress, Rig, rowOf } from '../rig.ts'
import { settingsWith } from '../wire/settings.ts'

export const AGENT = peerAddress(2)
const SERF_VSN = { vsn: Uint8Array.of(1, 5, 2, 2, 5, 5) }

/** A core named `me` in a Serf cluster with one agent, by default without probes. */
export function besideAgent(options: Partial<CoreOptions> = {}): Rig {
  const rig = new Rig({ application: 'serf', probeIntervalMs: 0, ...options })
  arrive(rig, 'agent', 2)
  return rig
}

/** The nth peer is alive as `name`. */
export function arrive(rig: Rig, name: string, n: number, incarnation = 1): readonly Effect[] {
  return rig.packet(AGENT, aliveOf(name, peerAddress(n), { ...SERF_VSN, incarnation }))
}

/** The agent reports that a member has failed. */
export function fail(rig: Rig, node: string, incarnation = 1): readonly Effect[] {
  return rig.packet(AGENT, { kind: 'dead', incarnation, node, from: 'agent' })
}

/** A Serf message comes in a packet of the agent. */
export function say(rig: Rig, message: SerfMessage): readonly Effect[] {
  return rig.packet(AGENT, { kind: 'user', payload: encodeSerfMessage(message) })
}

export function intent(kind: 'join' | 'leave', node: string, ltime: bigint): SerfMessage {
  return kind === 'join' ? { kind, node, ltime } : { kind, node, ltime, prune: false }
}

/** The Serf messages that go out while the core runs for a second. */
export function told(rig: Rig, effects: readonly Effect[] = []): readonly SerfMessage[] {
  const sent = rig.sent([...effects, ...rig.run(1000)])
  const found = new Map<string, SerfMessage>()
  for (const { message } of sent) {
    const serf = message.kind === 'user' ? decodeSerfMessage(message.payload) : 'none'
    if (typeof serf !== 'string') found.set(String(Object.values(serf)), serf)
  }
  return [...found.values()]
}

const FRESH: SerfState = {
  kind: 'state',
  ltime: 1n,
  statusLtimes: new Map(),
  leftMembers: [],
  eventLtime: 1n,
  events: [],
  queryLtime: 1n,
}

export interface Exchanged {
  readonly effects: readonly Effect[]
  /** The Serf state that the core has sent. */
  readonly state: SerfState | undefined
}

/** The agent opens a push/pull with this state. */
export function exchange(
  rig: Rig,
  state: Partial<SerfState> = {},
  nodes: readonly NodeState[] = [rowOf('agent', AGENT, SERF_VSN)],
): Exchanged {
  const userState = encodeSerfMessage({ ...FRESH, ...state })
  const table = encodeMessage({ kind: 'pushPull', join: false, nodes, userState })
  const bytes = packStream(table, settingsWith(), { dialled: true })
  const effects = rig.step({ kind: 'received', stream: rig.dial(AGENT), bytes })
  return { effects, state: stateIn(effects) }
}

function stateIn(effects: readonly Effect[]): SerfState | undefined {
  const reader = new StreamReader(settingsWith(), { dialled: true, nodesMax: 100 })
  for (const effect of effects) if (effect.kind === 'write') reader.push(effect.bytes)
  const read = reader.read()
  if (read.kind !== 'message' || read.message.kind !== 'pushPull') throw new Error(read.kind)
  const state = decodeSerfMessage(read.message.userState)
  return typeof state === 'object' && state.kind === 'state' ? state : undefined
}
