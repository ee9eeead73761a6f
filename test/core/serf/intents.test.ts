// Tests how a node exchanges intents about joins and leaves with Serf agents.

import { describe, expect, it } from 'vitest'
import { encodeSerfMessage } from '../../../src/core/wire/serf-messages.ts'
import { noticesOf, peerAddress, type Rig, rowOf } from '../rig.ts'
import { AGENT, arrive, besideAgent, exchange, fail, intent, say, told } from './agent.ts'

describe('the state in a push/pull', () => {
  it('has the clocks, the last intent about each member, and the members that left', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    arrive(rig, 'b', 4)
    say(rig, intent('join', 'a', 40n))
    say(rig, intent('leave', 'b', 41n))
    rig.packet(AGENT, { kind: 'dead', incarnation: 1, node: 'b', from: 'b' })
    const { state } = exchange(rig, { queryLtime: 7n, eventLtime: 9n })
    expect(state).toMatchObject({ ltime: 42n, leftMembers: ['b'], eventLtime: 1n, queryLtime: 1n })
    expect(state?.statusLtimes).toEqual(
      new Map([
        ['me', 0n],
        ['agent', 0n],
        ['a', 40n],
        ['b', 41n],
      ]),
    )
    expect(exchange(rig).state).toMatchObject({ ltime: 42n, eventLtime: 9n, queryLtime: 7n })
  })

  it('is empty and ignored with another application', () => {
    const rig = besideAgent({ application: 'memberlist' })
    const plain = [rowOf('agent', AGENT)]
    expect(exchange(rig, { ltime: 50n }, plain).state).toBeUndefined()
    expect(told(rig)).toEqual([])
  })

  it('makes a new member treat a leaving member as left', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    fail(rig, 'a')
    expect(rig.core.memberView('a')?.status).toBe('dead')
    const { effects } = exchange(rig, { leftMembers: ['a'], statusLtimes: new Map([['a', 3n]]) })
    expect(noticesOf(effects)).toContainEqual(
      expect.objectContaining({ kind: 'member', change: 'leave' }),
    )
    expect(rig.core.memberView('a')?.status).toBe('left')
    expect(exchange(rig).state?.statusLtimes.get('a')).toBe(4n)
  })

  it('asks a living member to refute the leave of its earlier run', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    const { effects } = exchange(rig, { leftMembers: ['a'], statusLtimes: new Map([['a', 3n]]) })
    expect(told(rig, effects)).toContainEqual({ kind: 'leave', node: 'a', ltime: 4n, prune: false })
  })

  it('asks a member to refute a leave that arrived before it did', () => {
    const rig = besideAgent()
    exchange(rig, { leftMembers: ['a'], statusLtimes: new Map([['a', 3n]]) })
    const effects = arrive(rig, 'a', 3)
    expect(told(rig, effects)).toContainEqual({ kind: 'leave', node: 'a', ltime: 4n, prune: false })
  })

  it('does not raise the time of a leave each time two members exchange it', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    fail(rig, 'a')
    say(rig, intent('leave', 'a', 3n))
    for (const ltime of [3n, 4n, 5n]) {
      exchange(rig, { ltime, leftMembers: ['a'], statusLtimes: new Map([['a', ltime]]) })
    }
    say(rig, { kind: 'leave', node: 'a', ltime: 5n, prune: true })
    expect(rig.core.memberView('a')).toBeUndefined()
  })
})

describe('the join of this node', () => {
  it('is sent again with a later time if others consider it left', () => {
    const rig = besideAgent()
    const held = { ltime: 12n, leftMembers: ['me'], statusLtimes: new Map([['me', 11n]]) }
    const { effects } = exchange(rig, held)
    expect(told(rig, effects)).toEqual([{ kind: 'join', node: 'me', ltime: 13n }])
    expect(told(rig, exchange(rig, held).effects)).toEqual([])
  })

  it('is sent again if others have a later intent of an earlier process run', () => {
    const rig = besideAgent()
    const { effects } = exchange(rig, { ltime: 31n, statusLtimes: new Map([['me', 30n]]) })
    expect(told(rig, effects)).toEqual([{ kind: 'join', node: 'me', ltime: 31n }])
  })

  it('refutes a leave that another member sent in its name', () => {
    const rig = besideAgent()
    const effects = say(rig, intent('leave', 'me', 30n))
    expect(told(rig, effects)).toEqual([{ kind: 'join', node: 'me', ltime: 31n }])
  })
})

describe('the leave intent of this node', () => {
  const others = Array.from({ length: 20 }, (_, at) => 3 + at)
  const payload = encodeSerfMessage(intent('leave', 'me', 1n))

  /** Starts to leave, and returns the addresses that receive the intent in that very step. */
  function leave(rig: Rig): Set<string> {
    for (const n of others) arrive(rig, `agent-${n}`, n)
    fail(rig, 'agent')
    const command = { kind: 'leave', timeoutMs: 5000 } as const
    const sent = rig.sent(rig.step({ kind: 'command', id: 1, command }))
    const intents = sent.filter(
      ({ message }) => message.kind === 'user' && Buffer.compare(message.payload, payload) === 0,
    )
    return new Set(intents.map(({ to }) => to))
  }

  it('goes to each living member at once, since one that misses it reports a failure', () => {
    expect(leave(besideAgent())).toEqual(new Set(others.map((n) => String(peerAddress(n)))))
  })

  it('waits for the next round of gossip in strict mode', () => {
    const rig = besideAgent({ strict: true })
    expect(leave(rig)).toEqual(new Set())
    expect(told(rig)).toEqual([intent('leave', 'me', 1n)])
  })
})

describe('an intent', () => {
  it('is passed on once, and changes no membership', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    rig.run(5000)
    const leave = intent('leave', 'a', 9n)
    expect(told(rig, say(rig, leave))).toEqual([leave])
    rig.run(5000)
    expect(told(rig, say(rig, leave))).toEqual([])
    expect(rig.core.memberView('a')?.status).toBe('alive')
  })
})

describe('a member forced out of Serf’s cluster', () => {
  const forced = { kind: 'leave', node: 'a', ltime: 9n, prune: false } as const
  const changes = (effects: Parameters<typeof noticesOf>[0]) =>
    noticesOf(effects).flatMap((notice) => (notice.kind === 'member' ? [notice.change] : []))

  it('after a failure counts as left here too, and is not searched any more', () => {
    const rig = besideAgent({ healIntervalMs: 1000 })
    arrive(rig, 'a', 3)
    fail(rig, 'a')
    const dialled = (ms: number) =>
      rig.run(ms).flatMap((one) => (one.kind === 'open' ? [String(one.to)] : []))
    expect(dialled(3000)).toContain(String(peerAddress(3)))
    expect(changes(say(rig, forced))).toEqual(['leave'])
    expect(rig.core.memberView('a')?.status).toBe('left')
    expect(rig.core.evidence('a').at(-1)?.kind).toBe('told-left')
    expect(dialled(60_000)).not.toContain(String(peerAddress(3)))
    expect(rig.core.memberView('a')?.status).toBe('left')
  })

  it('long after memberlist has deleted it counts as left as well', () => {
    const rig = besideAgent({ probeIntervalMs: 1000 })
    arrive(rig, 'a', 3)
    fail(rig, 'a')
    rig.run(120_000)
    expect(rig.core.memberView('a')?.status).toBe('dead')
    say(rig, forced)
    expect(rig.core.memberView('a')?.status).toBe('left')
  })

  it('is alive again after its return, and can fail again', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    fail(rig, 'a')
    say(rig, forced)
    arrive(rig, 'a', 3, 2)
    expect(rig.core.memberView('a')?.status).toBe('alive')
    expect(changes(fail(rig, 'a', 2))).toEqual(['failed'])
    expect(rig.core.memberView('a')?.status).toBe('dead')
  })

  it('is deleted on request, unless it is alive', () => {
    const rig = besideAgent()
    arrive(rig, 'a', 3)
    arrive(rig, 'b', 4)
    fail(rig, 'a')
    say(rig, { ...forced, prune: true })
    expect(rig.core.memberView('a')).toBeUndefined()
    say(rig, { ...forced, node: 'b', prune: true })
    rig.run(3000)
    expect(rig.core.memberView('b')?.status).toBe('alive')
    fail(rig, 'b')
    rig.run(3000)
    expect(rig.core.memberView('b')).toBeUndefined()
  })
})
