// Tests how seeds are resolved and joined in the background, and explicit joins.

import { describe, expect, test } from 'vitest'
import { ipv4, type JoinTarget, type Outcome } from '../../../src/core/index.ts'
import type { Resolved } from '../../../src/host/members/resolver.ts'
import { Joining } from '../../../src/host/members/seed-joiner.ts'
import { ManualClock } from '../../../src/testing/manual-clock.ts'
import { hearsayMeta } from '../../core/hearsay-meta.ts'
import { answering, FakeMachine, row } from '../fake-machine.ts'
import { joined, loggerInto, settled, start, telling, there } from '../fake-node.ts'

describe('seeds', () => {
  const round = (reason: 'refused' | 'timeout' | 'self' | 'silent', address = there): Outcome => ({
    kind: 'joined',
    reached: [],
    failures: [{ seed: 's', address, reason, detail: reason }],
  })
  const seeded = (machine: FakeMachine, resolve?: () => Promise<Resolved>) =>
    start(machine, { seeds: ['s'], ...(resolve && { resolve }) })

  test('are resolved at the start and when the core requests it', async () => {
    const { machine, poke } = seeded(telling([{ kind: 'seeds-wanted' }]))
    await settled()
    poke()
    await settled()
    expect(machine.commands().map(({ kind }) => kind)).toEqual(['start', 'seeds', 'seeds'])
  })

  test('without an address are resolved again at growing intervals, with one line in the log', async () => {
    let asked = 0
    const { clock, lines, node } = seeded(new FakeMachine(), async () => {
      asked++
      return { targets: [], failures: [{ seed: 's', reason: 'name', detail: 'no address' }] }
    })
    for (let second = 0; second < 8; second++) {
      await settled()
      clock.run(1_000)
    }
    await settled()
    expect(asked).toBe(4)
    expect(lines.filter((line) => line.includes('without an address'))).toHaveLength(1)
    await node.close()
  })

  test('are joined as soon as they are resolved; a slow name delays no other', async () => {
    const target: JoinTarget = { seed: 's', address: there }
    const late: JoinTarget = { seed: 'slow', address: ipv4(127, 0, 0, 3, 7946) }
    let resolved: (all: Resolved) => void = () => {}
    const machine = answering((command) =>
      command.kind === 'seeds' && command.seeds.length > 0
        ? { kind: 'joined', reached: command.seeds.map(({ seed }) => seed), failures: [] }
        : undefined,
    )
    machine.rows.push(row('a'), row('b', { hearsay: false }))
    const { node, clock } = start(machine, {
      seeds: ['s', 'slow', 'gone'],
      resolve: (_seeds, { onTargets } = {}) => {
        onTargets?.([target])
        return new Promise((resolve) => {
          resolved = resolve
        })
      },
    })
    const ready = node.ready()
    await settled()
    clock.settle()
    expect(await ready).toEqual({ size: 2, alone: false })
    const failures = [{ seed: 'gone', reason: 'name', detail: 'no address' }] as const
    resolved({ targets: [target, late], failures })
    await settled()
    expect(machine.commands().slice(1)).toEqual([
      { kind: 'seeds', seeds: [target], more: true },
      { kind: 'seeds', seeds: [late], unresolved: ['gone'] },
    ])
  })

  test.each([
    ['silent', 1],
    ['refused', 0],
  ] as const)('that stay %s beside a cluster cause %i warnings', async (reason, count) => {
    const lines: string[] = []
    const joining = new Joining({
      ...{ seeds: ['s'], clock: new ManualClock(), logger: loggerInto(lines) },
      resolve: async () => ({ targets: [{ seed: 's', address: there }], failures: [] }),
      commands: { outcome: async () => round(reason) } as never,
      hasOthers: () => true,
    })
    for (const _ of [1, 2, 3]) {
      joining.run()
      await settled()
    }
    expect(lines).toEqual(Array(count).fill(expect.stringContaining('two clusters')))
  })

  test('make a node ready after the first join', async () => {
    const machine = answering(({ kind }) =>
      kind === 'seeds' ? { kind: 'joined', reached: ['s'], failures: [] } : undefined,
    )
    machine.rows.push(row('a'), row('b', { hearsay: false }))
    const { node, clock } = seeded(machine)
    const ready = node.ready()
    await settled()
    clock.settle()
    expect(await ready).toEqual({ size: 2, alone: false })
  })

  test.each([
    ['our own address', round('self')],
    ['a free port of this machine', round('refused')],
    ['nobody to dial', { kind: 'ok' } as const],
  ])('that are only %s make the node ready on its own', async (_what, outcome) => {
    const machine = answering(({ kind }) => (kind === 'seeds' ? outcome : undefined))
    machine.rows.push(row('a'))
    const { node, clock, lines } = seeded(machine)
    const ready = node.ready()
    await settled()
    clock.settle()
    expect(await ready).toEqual({ size: 1, alone: true })
    expect(lines).toEqual([])
  })

  test.each([
    ['localhost', 'does not wait', 1],
    ['localhost:7947', 'waits', 0],
  ])('that are free ports of %s: the first job %s to be found', async (seed, _, runs) => {
    const failures = [{ seed, address: there, reason: 'refused', detail: 'refused' }] as const
    const machine = answering(({ kind }) =>
      kind === 'seeds' ? { kind: 'joined', reached: [], failures } : undefined,
    )
    machine.rows.push({ ...row('a'), address: there, meta: hearsayMeta('7') })
    const { node, clock } = seeded(machine)
    let count = 0
    void node.once('job', () => count++, { ttlMs: 3_600_000 })
    for (let turn = 0; turn < 10; turn++) {
      await settled()
      clock.run(10)
    }
    expect(count).toBe(runs)
  })

  test('that name only this node: state.ready keeps its time limit if the name is taken meanwhile', async () => {
    const obstacle = { kind: 'name-taken', holder: there } as const
    const machine = answering(({ kind }) => (kind === 'seeds' ? round('self') : undefined))
    machine.rows.push({ ...row('a'), address: there })
    const { node, clock, poke } = seeded(machine)
    let code: unknown
    node.state.ready({ required: true, timeoutMs: 1000 }).catch((error) => (code = error.code))
    for (let turn = 0; turn < 12; turn++) {
      if (turn === 4) {
        const other = telling([{ kind: 'obstacle', obstacle }])
        machine.step = (now, input) => other.step(now, input)
        poke()
      }
      await settled()
      clock.run(100)
    }
    expect(code).toBe('HEARSAY_TIMEOUT')
  })

  test('that cannot be reached keep a node waiting, and are in the error', async () => {
    const far = ipv4(10, 0, 0, 9, 7946)
    const machine = answering(({ kind }) => (kind === 'seeds' ? round('refused', far) : undefined))
    machine.rows.push(row('a'))
    const { node, clock, lines } = seeded(machine)
    const ready = node.ready({ timeoutMs: 5_000 })
    await settled()
    clock.run(5_000)
    await expect(ready).rejects.toMatchObject({
      code: 'HEARSAY_TIMEOUT',
      message: expect.stringMatching(
        /not within 5000 ms: 1 alive; could not join any member: 10\.0\.0\.9:7946: refused.*gossip port/,
      ),
    })
    expect(lines).toEqual([expect.stringMatching(/^warn no other member answers yet/)])
  })

  test('that run but reject this node are not called normal in the log', async () => {
    const machine = answering(({ kind }) => (kind === 'seeds' ? round('silent') : undefined))
    machine.rows.push(row('a'))
    const { lines } = seeded(machine)
    await settled()
    expect(lines).toEqual([expect.stringMatching(/^warn a seed runs.*compare label and keyring/)])
  })

  test('that have left are no problem while other members are alive', async () => {
    const far = ipv4(10, 0, 0, 9, 7946)
    const machine = answering(({ kind }) => (kind === 'seeds' ? round('refused', far) : undefined))
    machine.rows.push(row('a'), row('b'))
    const { lines } = seeded(machine)
    await settled()
    expect(machine.commands().map(({ kind }) => kind)).toContain('seeds')
    expect(lines).toEqual([])
  })

  test.each([
    ['unreached', { ok: false }, '1 of 3 alive; no answer yet from s'],
    ['joined', { ok: true }, 'joined s, but other members are missing'],
  ])('that were %s are in the error if more members are expected', async (_what, { ok }, text) => {
    const machine = answering(({ kind }) =>
      ok && kind === 'seeds' ? { kind: 'joined', reached: ['s'], failures: [] } : undefined,
    )
    machine.rows.push(row('a'))
    const { node, clock } = seeded(machine)
    const ready = node.ready({ atLeast: 3, timeoutMs: 1_000 })
    await settled()
    clock.run(1_000)
    await expect(ready).rejects.toThrow(text)
  })

  test('are requested by the error if there are none', async () => {
    const machine = new FakeMachine()
    machine.rows.push(row('a'))
    const { node, clock } = start(machine)
    const ready = node.ready({ atLeast: 2, timeoutMs: 1_000 })
    clock.run(1_000)
    await expect(ready).rejects.toThrow('1 of 2 alive; no seed was given')
  })

  test('are not needed for a node to be ready, unless more members are expected', async () => {
    const machine = telling([joined('b')])
    machine.rows.push(row('a'))
    const { node, clock, poke } = start(machine)
    const alone = node.ready()
    clock.settle()
    expect(await alone).toEqual({ size: 1, alone: true })
    const two = node.ready({ atLeast: 2 })
    machine.rows.push(row('b'))
    poke()
    clock.settle()
    expect(await two).toEqual({ size: 2, alone: false })
  })
})

describe('a join', () => {
  const failure = (target: JoinTarget, reason: 'silent' | 'refused') => ({
    ...target,
    reason,
    detail: '',
  })

  test('returns the reached members, and the reason for each failure', async () => {
    const machine = answering((command) =>
      command.kind === 'join'
        ? {
            kind: 'joined',
            reached: ['b'],
            failures: command.targets.slice(1).map((target) => failure(target, 'refused')),
          }
        : undefined,
    )
    const { node } = start(machine)
    expect(await node.join(['b', 'c'])).toEqual({
      reached: ['b'],
      failures: [
        {
          seed: 'c',
          address: '127.0.0.2:7946',
          reason: 'refused',
          detail: 'connection refused: no process listens on this port',
        },
      ],
    })
  })

  test('of a range of ports succeeds with one of them, and ignores unused ports', async () => {
    const machine = answering((command) =>
      command.kind === 'join'
        ? {
            kind: 'joined',
            reached: ['b', 'b'],
            failures: command.targets.slice(2).map((target) => failure(target, 'refused')),
          }
        : undefined,
    )
    const targets = [1, 2, 3, 4].map((port) => ({ seed: 'b', address: ipv4(127, 0, 0, 1, port) }))
    const { node } = start(machine, { resolve: async () => ({ targets, failures: [] }) })
    expect(await node.join('b')).toEqual({ reached: ['b'], failures: [] })
  })

  test('that reached no member fails with the most specific reason', async () => {
    const machine = answering((command) =>
      command.kind === 'join'
        ? {
            kind: 'joined',
            reached: [],
            failures: command.targets.map((target, at) =>
              failure(target, at === 0 ? 'refused' : 'silent'),
            ),
          }
        : undefined,
    )
    const error = start(machine).node.join(['b', 'c'])
    await expect(error).rejects.toMatchObject({ code: 'HEARSAY_JOIN_FAILED', reason: 'silent' })
    await expect(error).rejects.toThrow('label or key differ')
  })

  test('of names without an address never reaches the core', async () => {
    const { node, machine } = start(new FakeMachine(), {
      resolve: async ([seed = '']) => ({
        targets: [],
        failures: [{ seed, reason: 'name', detail: 'the name cannot be resolved' }],
      }),
    })
    await expect(node.join('nowhere')).rejects.toMatchObject({
      code: 'HEARSAY_JOIN_FAILED',
      reason: 'name',
      message: 'could not join any member: nowhere: the name cannot be resolved',
    })
    expect(machine.commands()).toHaveLength(1)
  })

  test('ends in its time, or by its signal, while a name is still being resolved', async () => {
    const { node, clock } = start(new FakeMachine(), { resolve: () => new Promise(() => {}) })
    const abort = new AbortController()
    const reasons: string[] = []
    for (const waiting of [{ timeoutMs: 500 }, { signal: abort.signal }]) {
      node.join('slow', waiting).catch((error: Error) => reasons.push(error.message))
    }
    abort.abort(new Error('changed my mind'))
    clock.run(500)
    await settled()
    expect(reasons).toEqual(['changed my mind', expect.stringMatching(/500 ms.*name/)])
  })

  test('has only the rest of its time after a slow name', async () => {
    let resolved: (all: Resolved) => void = () => {}
    const resolving = new Promise<Resolved>((resolve) => {
      resolved = resolve
    })
    const { node, clock } = start(new FakeMachine(), { resolve: () => resolving })
    const reasons: string[] = []
    node.join('slow', { timeoutMs: 500 }).catch((error: Error) => reasons.push(error.message))
    clock.run(400)
    resolved({ targets: [{ seed: 'slow', address: there }], failures: [] })
    await settled()
    clock.run(100)
    await settled()
    expect(reasons).toEqual([expect.stringContaining('500 ms')])
  })
})

describe('the first instance', () => {
  const NO_NAME = { seed: 's', reason: 'name', detail: 'no such name', isAbsent: true } as const
  const NO_SERVER = { seed: 's', reason: 'timeout', detail: 'no answer' } as const

  test('that requires the shared values outlasts its wait for other members', async () => {
    const resolve = async () => ({ targets: [], failures: [NO_NAME] })
    const { node, clock } = start(new FakeMachine(), {
      seeds: ['s'],
      resolve,
      aloneAfterMs: 12_000,
    })
    const ready = node.state.ready({ required: true })
    await settled()
    clock.run(13_000)
    expect(await ready).toEqual({ settled: true, peersSynced: 0 })
  })

  test.each([
    { aloneAfterMs: 2000, failure: NO_NAME, isReady: true, line: 'starts alone' },
    { aloneAfterMs: 9000, failure: NO_NAME, isReady: false, line: 'resolved again' },
    { aloneAfterMs: undefined, failure: NO_NAME, isReady: false, line: 'set aloneAfterMs' },
    { aloneAfterMs: 2000, failure: NO_SERVER, isReady: false, line: 'resolved again' },
  ])(
    'with aloneAfterMs $aloneAfterMs and $failure.detail is ready after 5 s: $isReady',
    async ({ aloneAfterMs, failure, isReady, line }) => {
      const resolve = async () => ({ targets: [], failures: [failure] })
      const { node, clock, lines } = start(new FakeMachine(), {
        seeds: ['s'],
        resolve,
        aloneAfterMs,
      })
      const ready = node.ready({ timeoutMs: 5000 }).then(
        () => true,
        () => false,
      )
      for (const ms of [4000, 1000]) {
        await settled()
        clock.run(ms)
      }
      expect(await ready).toBe(isReady)
      expect(lines.at(-1)).toContain(line)
    },
  )
})
