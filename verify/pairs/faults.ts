// The faults that meet a change. Each strikes one process, or its paths to one or two peers.

import { type Fleet, NEVER, type Process } from './fleet.ts'

export interface Strike {
  readonly fleet: Fleet
  readonly victim: Process
  /** The name of the victim. */
  readonly name: string
  readonly peers: readonly Process[]
  readonly fromMs: number
  readonly forMs: number
}

export interface Fault {
  /**
   * The effect on the victim decides how much progress is due. A slow victim and one that has a detour must go on.
   * A paused one must keep its keys. One that is cut off or absent may lose them, but only the former can win a tie.
   */
  readonly harm: 'slow' | 'detour' | 'paused' | 'cut off' | 'absent'
  readonly forMs: (leaseMs: number) => number
  readonly peers?: number
  readonly apply: (strike: Strike) => void
}

const BUSY_TURN_MS = 100
/** A listener that works through a backlog blocks for so long in each turn. */
const LISTENER_MS = 300
/** A little more than the listener then takes. */
const MESSAGES_PER_MS = 0.2

/** Longer than a lease, and than the time to decide a tie. */
const lasting = (leaseMs: number) => Math.max(leaseMs + 8000, 25_000)

export const FAULTS = {
  block: { harm: 'paused', forMs: () => 2500, apply: block },
  'half-lease-block': { harm: 'paused', forMs: (leaseMs) => leaseMs / 2, apply: block },
  'long-block': { harm: 'absent', forMs: (leaseMs) => leaseMs + 2000, apply: block },
  busy: { harm: 'slow', forMs: () => 6000, apply: (strike) => slowDown(strike, BUSY_TURN_MS) },
  backlog: { harm: 'slow', forMs: lasting, peers: 1, apply: flood },
  'late-dial': {
    harm: 'paused',
    forMs: () => 2500,
    apply: ({ fleet, name }) => fleet.cluster.disconnect(name, 'dropped'),
  },
  'lost-tcp': {
    harm: 'cut off',
    forMs: lasting,
    apply: ({ fleet, name }) => fleet.cluster.block('tcp', [name]),
  },
  'refused-tcp': {
    harm: 'cut off',
    forMs: lasting,
    apply: ({ fleet, name }) => fleet.cluster.disconnect(name, 'refused'),
  },
  'one-way': { harm: 'detour', forMs: lasting, peers: 1, apply: cutOutbound },
  'one-path': { harm: 'detour', forMs: lasting, peers: 1, apply: cutBothWays },
  'two-paths': { harm: 'cut off', forMs: lasting, peers: 2, apply: cutBothWays },
  kill: {
    harm: 'absent',
    forMs: () => 0,
    apply: ({ fleet, victim }) => fleet.crash(victim, 'kill'),
  },
  'lost-host': {
    harm: 'absent',
    forMs: () => 0,
    apply: ({ fleet, victim }) => fleet.crash(victim, 'crash'),
  },
} as const satisfies Record<string, Fault>

function block({ fleet, victim, forMs }: Strike): void {
  fleet.block(victim, forMs)
}

function slowDown({ fleet: { cluster }, name, forMs }: Strike, turnMs: number): void {
  cluster.busy(name, turnMs)
  cluster.after(forMs, () => cluster.busy(name, 0))
}

/** A listener takes no virtual time, so it blocks its process instead. Only a busy loop stops in mid-turn for that. */
function flood(strike: Strike): void {
  const { fleet, victim, name, peers, fromMs, forMs } = strike
  slowDown(strike, 20)
  let taken = 0
  victim.node.channel('backlog').on(() => {
    taken++
    if (fleet.nowMs < fromMs + forMs && !fleet.isBlocked(victim)) fleet.block(victim, LISTENER_MS)
  })
  const count = forMs * MESSAGES_PER_MS
  fleet.cluster.after(forMs - 1, () =>
    fleet.note(`${victim.id} has read ${taken} of ${count} messages`),
  )
  const send = ({ node, stopMs }: Process) => {
    const isKnown = node.members({ status: 'alive' }).some((one) => one.name === name)
    if (stopMs < NEVER || !isKnown) return false
    const channel = node.channel('backlog')
    // The sweep judges keys. A message may fail, as when its receiver leaves.
    for (let i = 0; i < count; i++) channel.send(name, 'row').catch(() => {})
    return true
  }
  const sendWhenKnown = () => {
    if (fleet.nowMs < fromMs + forMs && !peers.some((one) => send(one)))
      fleet.cluster.after(50, sendWhenKnown)
  }
  sendWhenKnown()
}

function cutOutbound({ fleet, name, peers }: Strike): void {
  for (const { node } of peers) fleet.cluster.cut(name, node.name)
}

function cutBothWays(strike: Strike): void {
  cutOutbound(strike)
  for (const { node } of strike.peers) strike.fleet.cluster.cut(node.name, strike.name)
}
