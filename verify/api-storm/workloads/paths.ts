// Checks a broken path between two living members, for as long as it lasts: a cut between the two, or a
// member without TCP. Both ends make a round of calls every few seconds. Gossip and messages without
// receipts must go around the fault, and all else must report it or stop waiting for it.

import type { Delivery } from 'hearsay'
import type { Check } from '../coverage.ts'
import type { Outage } from '../outages.ts'
import { type FaultKind, LASTING_MS } from '../plan.ts'
import {
  type Call,
  type MakeWorkload,
  NEVER,
  type Run,
  serves,
  votes,
  type World,
} from '../world.ts'
import { Arrivals, textOf } from './arrivals.ts'
import { firstGrantMs, hasDetour, isOnlyFault } from './conditions.ts'

const CUTS: readonly FaultKind[] = ['cut', 'one-way']
const WITHOUT_TCP: readonly FaultKind[] = ['no-tcp', 'reject']
/** The rounds, counted from the start of the fault. The first uses the connection, and so finds it broken. */
const ROUNDS_MS = [0, 3000, 9000, 16_000, 22_000, 28_000]
/** A silent connection is given up after 15 s at the latest. */
const NOTICED_MS = 16_000
const SPREAD_MS = 5000
/** A publisher's messages may stay missing for this time before the `gap`. */
const GAP_MS = 32_000
const PACKET_BYTES = 800
/** A message waits so long for the earlier writes of its sender. */
const WRITES_MS = 10_000
/** An event may wait so long in its node, and then also names the writes of that time. */
const QUEUED_MS = 20

/** One end of a broken path, which makes calls. */
interface End {
  readonly outage: Outage
  readonly run: Run
  readonly far: Run
  /** Whether it can connect to any member. */
  readonly hasTcp: boolean
}

export const paths: MakeWorkload = (world) => {
  const { cluster, plan } = world
  const isLasting = ({ kind, forMs }: { kind: FaultKind; forMs: number }) =>
    [...CUTS, ...WITHOUT_TCP].includes(kind) && forMs >= LASTING_MS && !plan.hasTinyLimits
  const rounds = new Rounds(world)
  return {
    start(run) {
      if (plan.faults.some(isLasting) && serves(run)) rounds.listen(run)
    },
    act() {},
    afterFault(fault) {
      const { kind, victim, other } = fault
      if (!isLasting(fault) || !votes(victim)) return
      const outage = world.outages.at(-1) as Outage
      const ends: readonly End[] = [
        { outage, run: other, far: victim, hasTcp: true },
        { outage, run: victim, far: other, hasTcp: CUTS.includes(kind) },
      ]
      for (const end of ends)
        for (const atMs of ROUNDS_MS) cluster.after(atMs, () => rounds.play(end, atMs))
    },
    check: () => rounds.check(),
  }
}

/** A message that fits no packet cannot pass without TCP. Later ones keep their order, and wait until it is given up. */
function stallMs({ calls, nowMs }: World, { outage, run }: End): number {
  if (CUTS.includes(outage.kind)) return 0
  const large = calls.findLast((call) => call.run === run && (call.sizeBytes ?? 0) > PACKET_BYTES)
  return large === undefined ? 0 : large.atMs + GAP_MS - nowMs
}

/** Nor can such a value pass. The later events and messages of its writer wait for it. */
function heldMs({ outage, run }: End): number {
  const isStuck = (run.largeWriteMs ?? -NEVER) > outage.fromMs - SPREAD_MS
  return isStuck && !CUTS.includes(outage.kind) ? WRITES_MS : 0
}

class Rounds {
  readonly #world: World
  readonly #arrivals: Arrivals
  readonly #gaps: { readonly run: Run; readonly atMs: number }[] = []
  readonly #checks: (() => void)[] = []

  constructor(world: World) {
    this.#world = world
    this.#arrivals = new Arrivals(world)
  }

  listen(run: Run): void {
    const { node } = run
    const note = (from: string | undefined, text: string) =>
      void this.#arrivals.noteEvent(run, from, text)
    for (const name of ['around', 'across'])
      this.#world.call(run, 'subscribe', () =>
        node.topic(name).subscribe(({ from, text }) => note(from, text)),
      )
    node.on('user', ({ name, author, text }) => name === 'around' && note(author, text))
    node.on('gap', ({ topics }) => {
      if (topics?.includes('across')) this.#gaps.push({ run, atMs: this.#world.nowMs })
    })
    node.onRequest('any', () => '')
  }

  play(end: End, atMs: number): void {
    if (!this.#world.callers.includes(end.run)) return
    if (serves(end.far)) {
      this.#gossip(end)
      this.#publishWithReceipts(end, atMs === 0)
    }
    if (end.hasTcp) this.#askOthers(end, atMs >= NOTICED_MS)
    if (end.hasTcp && atMs === ROUNDS_MS.at(-1)) this.#checkNamed(end)
  }

  check(): void {
    for (const check of this.#checks) check()
  }

  #gossip(end: End): void {
    const world = this.#world
    const { outage, run, far } = end
    const { node } = run
    const limitMs = SPREAD_MS + world.slackMs
    const arrivalOf = (call: Call<unknown>) => () => this.#arrivals.timeOf(call, far)
    const dueMs = limitMs + heldMs(end)
    const event = world.call(run, 'broadcast', (id) => node.broadcast('around', textOf(id, 20)))
    world.cluster.after(QUEUED_MS, () => {
      const eventMs = limitMs + heldMs(end)
      this.#expect(end, 'event goes around a broken path', event, eventMs, arrivalOf(event))
    })
    const message = world.call(run, 'publish around', (id) =>
      node.topic('around', { receipts: false }).publish(textOf(id, 20)),
    )
    const noticeMs = Math.max(0, outage.fromMs + NOTICED_MS - world.nowMs, stallMs(world, end))
    this.#expect(
      end,
      'message goes around a broken path',
      message,
      noticeMs + dueMs,
      arrivalOf(message),
    )
    const write = world.call(run, 'write', (id) => node.state.map('around').set(`${id}`, id))
    world.cluster.after(limitMs, () => {
      if (!this.#isJudged(end, world.nowMs) || world.hasWrongClock(write.atMs, world.nowMs)) return
      const isRead = far.node.state.map('around').has(`${write.id}`)
      world.checkThat(
        'write goes around a broken path',
        'network',
        write,
        isRead,
        `misses ${far.id}`,
      )
    })
  }

  #publishWithReceipts(end: End, isFirst: boolean): void {
    const world = this.#world
    const { run, far } = end
    const call: Call<Delivery | undefined> = world.call(run, 'publish across', (id) =>
      run.node.topic('across').publish(textOf(id, 20)),
    )
    const failedMs = () =>
      call.value?.failed.some(({ name }) => name === far.name) ? call.settledMs : NEVER
    this.#expect(
      end,
      'subscriber beyond a broken path is in failed',
      call,
      NOTICED_MS + world.slackMs,
      failedMs,
    )
    const gapMs = () =>
      this.#gaps.find((gap) => gap.run === far && gap.atMs >= call.atMs)?.atMs ?? NEVER
    if (isFirst)
      this.#expect(end, 'gap comes while a path is broken', call, GAP_MS + world.slackMs, gapMs)
  }

  /** Makes the calls that can choose their members. They may wait until the fault is known. */
  #askOthers(end: End, isKnown: boolean): void {
    const world = this.#world
    const { run, far } = end
    const { node } = run
    const expect = (check: Check, call: Call<unknown>) => {
      const doneMs = () => (call.error === undefined ? call.settledMs : NEVER)
      if (isKnown) this.#expect(end, check, call, firstGrantMs(world), doneMs)
    }
    // Such requests take turns, so one of these would go to the far end.
    const handlers = world.active.filter(serves)
    for (const _ of handlers.some((one) => one !== far) ? handlers : [])
      expect(
        'request avoids a broken path',
        world.call(run, 'routed request', () => node.request({}, 'any')),
      )
    if (world.active.filter(votes).length < 3) return
    expect(
      'lock avoids a broken path',
      world.call(run, 'lock', (id) => node.lock(`path ${id}`, () => {})),
    )
    expect(
      'job avoids a broken path',
      world.call(run, 'once', (id) => node.once(`path ${id}`, () => {}, { ttlMs: 3_600_000 })),
    )
  }

  #checkNamed(end: End): void {
    const world = this.#world
    const { outage, run, far } = end
    if (!serves(far) || !this.#isJudged(end, world.nowMs)) return
    const cause = {
      what: `the ${outage.kind} between ${run.id} and ${far.id}`,
      atMs: outage.fromMs,
    }
    const isLogged = world.log.warnings.some(
      ({ name, text, fields }) =>
        name === run.name && text.includes('TCP') && Object.values(fields).includes(far.name),
    )
    world.checkThat('broken path is named', 'network', cause, isLogged, 'is not in the log')
    const advice = run.node.why(far.name)?.advice ?? ''
    const isExplained = [run.name, far.name, 'TCP'].every((word) => advice.includes(word))
    world.checkThat('broken path is named', 'network', cause, isExplained, 'is not in why()')
  }

  /** Judges later that `doneMs` is at most `limitMs` after a call. */
  #expect(
    end: End,
    check: Check,
    call: Call<unknown>,
    limitMs: number,
    doneMs: () => number,
  ): void {
    this.#checks.push(() => {
      if (this.#isJudged(end, Math.min(doneMs(), call.atMs + limitMs)))
        this.#world.checkTime(check, call, doneMs(), limitMs)
    })
  }

  /** Whether the fault is the only one until `toMs`, and leaves a way around it. */
  #isJudged({ outage }: End, toMs: number): boolean {
    const world = this.#world
    if (toMs > outage.toMs) return false
    if (CUTS.includes(outage.kind)) return hasDetour(world, outage, toMs)
    return world.plan.network === undefined && isOnlyFault(world, outage, toMs)
  }
}
