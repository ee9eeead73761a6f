// Replays recorded steps of memberlist's state machine. With `strict` the core decides the same; by
// default it differs in the cases that the second test lists.

import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'
import { ipText, ipv4 } from '../../src/core/base/address.ts'
import { Random } from '../../src/core/base/random.ts'
import { type CoreOptions, makeConfig } from '../../src/core/contract/config.ts'
import { assemble } from '../../src/core/kernel/assemble.ts'
import { receive } from '../../src/core/kernel/handlers.ts'
import { enqueueMerge } from '../../src/core/kernel/members/table-merge.ts'
import { applyVerdict } from '../../src/core/kernel/members/verdicts.ts'
import type { Parts } from '../../src/core/kernel/port/parts.ts'
import { checkMessage } from '../../src/core/wire/semantics.ts'
import { hexOf, vectors } from '../golden/golden.ts'

interface Op {
  readonly do: 'alive' | 'suspect' | 'dead' | 'merge' | 'age' | 'reset' | 'leaving' | 'update'
  readonly node: string
  readonly inc: number
  readonly addr: string
  readonly port: number
  readonly meta?: string
  readonly vsn?: readonly number[]
  readonly from: string
  readonly state: number
  readonly ms: number
}

interface Row {
  readonly name: string
  readonly addr: string
  readonly port: number
  readonly state: number
  readonly incarnation: number
  readonly meta: string | null
  readonly suspicionTimer: boolean
  readonly confirmations: number
  readonly vsn: readonly number[]
}

interface Step {
  readonly op?: Op
  readonly events: readonly string[]
  readonly healthScore: number
  readonly newBroadcasts: Readonly<Record<string, string>>
  readonly nodes: readonly Row[]
  readonly numNodes: number
}

interface Trace {
  readonly name: string
  readonly what: string
  readonly in: { readonly deadNodeReclaimMs?: number }
  readonly steps: readonly Step[]
}

const STATES = ['alive', 'suspect', 'dead', 'left']
// Strangers introduce nobody; the Go program called its functions by itself.
const SELF = { from: ipv4(127, 0, 0, 9, 7946), member: undefined, sizeBytes: 0 }
const text = (value: string) => new TextEncoder().encode(value)

/** A node `me` as the Go program had it, and what one operation does to it. */
class Subject {
  readonly parts: Parts
  /** Broadcasts by name, as far as they have been reported. */
  #seen = new Map<string, string>()

  constructor(trace: Trace, strict: boolean) {
    const options: CoreOptions = {
      name: 'me',
      advertise: ipv4(127, 0, 0, 9, 7946),
      meta: text('self-meta'),
      probeIntervalMs: 1000,
      strict,
      deadReclaimMs: trace.in.deadNodeReclaimMs ?? (strict ? 0 : undefined),
    } as CoreOptions
    this.parts = assemble(makeConfig(options), { random: new Random(1) })
    this.parts.started = true
    this.parts.now = 1_000_000
    const { membership, now } = this.parts
    applyVerdict(this.parts, membership.announce(now, text('self-meta')), 'me', { how: 'own' })
  }

  perform(op: Op): void {
    const { parts } = this
    parts.effects = []
    switch (op.do) {
      case 'alive':
        return this.#receive({
          kind: 'alive',
          incarnation: op.inc,
          node: op.node,
          addr: Uint8Array.from(op.addr.split('.').map(Number)),
          port: op.port,
          meta: text(op.meta ?? ''),
          vsn: Uint8Array.from(op.vsn ?? [1, 5, 2, 0, 0, 0]),
        })
      case 'suspect':
      case 'dead':
        return this.#receive({ kind: op.do, incarnation: op.inc, node: op.node, from: op.from })
      case 'merge':
        return this.#merge(op)
      case 'age': {
        const row = parts.members.find(op.node)
        if (row !== undefined) row.sinceMs -= op.ms
        return
      }
      case 'reset':
        // Walking the whole probe order once ends in the reset at its end.
        for (let look = 0; look <= parts.members.size; look++) {
          parts.members.nextToProbe(parts.now - parts.config.gossipToTheDeadMs)
        }
        return
      case 'leaving':
        parts.membership.leave(parts.now)
        return
      case 'update':
        applyVerdict(parts, parts.membership.announce(parts.now, text('self-meta')), 'me', {
          how: 'own',
        })
    }
  }

  #receive(message: Parameters<typeof checkMessage>[0]): void {
    if (checkMessage(message, this.parts.check) !== undefined) return
    if (message.kind === 'alive') receive.alive(this.parts, message, SELF)
    if (message.kind === 'suspect') receive.suspect(this.parts, message, SELF)
    if (message.kind === 'dead') receive.dead(this.parts, message, SELF)
  }

  #merge(op: Op): void {
    const node = {
      name: op.node,
      addr: Uint8Array.from(op.addr.split('.').map(Number)),
      port: op.port,
      meta: text(op.meta ?? ''),
      incarnation: op.inc,
      state: op.state,
      vsn: Uint8Array.from(op.vsn ?? [1, 5, 2, 0, 0, 0]),
    }
    const table = {
      kind: 'pushPull',
      join: false,
      nodes: [node],
      userState: new Uint8Array(0),
    } as const
    enqueueMerge(this.parts, table, { invited: true, via: undefined })
  }

  /** What the golden trace records after each step. */
  observe(): Omit<Step, 'op'> {
    const { members, awareness } = this.parts
    const nodes = [...members.rows]
      .map((row) => ({
        name: row.name,
        addr: ipText(row.address.ip),
        port: row.address.port,
        state: STATES.indexOf(row.status),
        incarnation: row.incarnation,
        meta: row.meta.length === 0 ? null : hexOf(row.meta),
        suspicionTimer: row.suspicion !== undefined,
        confirmations: row.suspicion?.confirmations ?? -1,
        vsn: row.vsn.length === 0 ? [0, 0, 0, 0, 0, 0] : [...row.vsn],
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    return {
      nodes,
      numNodes: members.size,
      healthScore: awareness.score,
      events: this.#events(),
      newBroadcasts: this.#newBroadcasts(),
    }
  }

  #events(): readonly string[] {
    const words = { join: 'join', update: 'update', failed: 'leave', leave: 'leave' }
    return this.parts.effects.flatMap((effect) => {
      if (effect.kind !== 'notify') return []
      if (effect.notice.kind === 'conflict') {
        const { name, holder, other } = effect.notice
        return [`conflict ${name} existing ${holder} other ${other}`]
      }
      if (effect.notice.kind !== 'member') return []
      const { change, member } = effect.notice
      // memberlist has no event for a suspicion, nor for taking one back.
      if (change === 'suspect' || change === 'forget') return []
      const refuted =
        change === 'update' && this.parts.evidenceLog.about(member.name).at(-1)?.kind === 'refuted'
      return refuted ? [] : [`${words[change]} ${member.name}`]
    })
  }

  #newBroadcasts(): Readonly<Record<string, string>> {
    const queued = new Map([...this.parts.outbox.membership].map((r) => [r.name, hexOf(r.message)]))
    const fresh = [...queued].filter(([name, hex]) => this.#seen.get(name) !== hex)
    this.#seen = queued
    return Object.fromEntries(fresh)
  }
}

/** Go queues refutations under our address as text; under our name is as good. */
function expected({ op: _op, ...step }: Step): Omit<Step, 'op'> {
  const broadcasts = Object.entries(step.newBroadcasts).map(([name, hex]) => [
    name === '127.0.0.9' ? 'me' : name,
    hex,
  ])
  return { ...step, newBroadcasts: Object.fromEntries(broadcasts) }
}

const TRACES = vectors<Trace>('state-machine')

describe('with strict, equals memberlist', () => {
  it.each(TRACES)('$name: $what', (trace) => {
    const subject = new Subject(trace, true)
    for (const [index, step] of trace.steps.entries()) {
      if (step.op !== undefined) subject.perform(step.op)
      expect(subject.observe(), `step ${index}`).toEqual(expected(step))
    }
  })
})

describe('by default', () => {
  const UNHEARD = 'a death counts only once the accused had time to answer'
  /** Each step after which we stand elsewhere than memberlist, and why. */
  const DIFFERENCES: Readonly<Record<string, string>> = {
    'sm-alive-inc0 step 1': 'incarnation 0 is no lawful start: nothing is stored',
    'sm-dead step 3': UNHEARD,
    'sm-dead step 4': UNHEARD,
    'sm-dead step 5': UNHEARD,
    'sm-dead step 6': UNHEARD,
    'sm-dead step 7': UNHEARD,
    'sm-left step 5': 'a name that left moves only once its old address is silent',
    'sm-suspect-dead step 3': UNHEARD,
    'sm-self-conflict step 1':
      'our name at another address is no conflict until a node has answered there',
    'sm-reclaim step 2': UNHEARD,
    'sm-reclaim step 3': 'the holder of a name is asked before a conflict is told',
    'sm-reclaim step 4': UNHEARD,
    'sm-reclaim step 5':
      'a name moves with a higher incarnation only, so that all members end with one address',
    'sm-merge step 3':
      'a suspicion read in a table is no testimony of ours, and not told on as one',
    'sm-vsn step 4':
      'no application version in common with ours: dropped, since stored it would break every push/pull',
    'sm-reap step 3': UNHEARD,
    'sm-reap step 4': UNHEARD,
    'sm-reap step 5': UNHEARD,
    'sm-reap step 6': UNHEARD,
    'sm-reap step 7': UNHEARD,
    'sm-flap step 3': UNHEARD,
    'sm-flap step 4': UNHEARD,
  }

  it('differs from memberlist exactly in the listed cases', () => {
    const found: string[] = []
    for (const trace of TRACES) {
      const subject = new Subject(trace, false)
      for (const [index, step] of trace.steps.entries()) {
        if (step.op !== undefined) subject.perform(step.op)
        const same = isDeepStrictEqual(subject.observe(), expected(step))
        if (!same) found.push(`${trace.name} step ${index}`)
      }
    }
    expect(found).toEqual(Object.keys(DIFFERENCES))
  })
})
