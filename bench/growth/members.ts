// A member's whole life with many others: a real core in virtual time, among pretended members that
// join, change, are suspected, leave, fail and are forgotten.

import type { Message } from 'hearsay/wire'
import { Core, type Effect, type Input, ipv4, makeConfig, metaOfTags, Random } from '#internal/core'
import { cpuMs, type Fields, round } from '../support/lines.ts'
import { addressOf, Crowd, nameOf } from './fake-members.ts'
import type { Figures, Subject } from './measure.ts'

const VERSIONS = Uint8Array.of(1, 5, 2, 0, 0, 0)
const SECOND = 1000
const MINUTE = 60 * SECOND

class VirtualMember {
  readonly crowd: Crowd
  readonly #core: Core
  #now = 1_000_000
  #id = 0
  /** Processor time in the core alone, without that of the crowd. */
  #coreMs = 0

  constructor(membersMax = 100_000) {
    const me = { name: 'me', advertise: ipv4(127, 0, 0, 1, 7946) }
    const config = makeConfig({ ...me, membersMax })
    this.#core = new Core(config, { random: new Random(1) })
    this.crowd = new Crowd({ step: (now, input) => this.#timedStep(now, input) })
    this.#step({ kind: 'command', id: 0, command: { kind: 'start' } })
  }

  join(index: number): void {
    const target = { address: addressOf(index), seed: nameOf(index) }
    this.#step({ kind: 'command', id: ++this.#id, command: { kind: 'join', targets: [target] } })
  }

  /** Lets the first of `names` say something about each. */
  hear(names: readonly number[], messageOf: (index: number) => Message): void {
    this.crowd.say(names[0] ?? 1, names.map(messageOf))
    this.run(10 * SECOND)
  }

  /** Throws unless the core has this many living members, itself included. */
  expectSize(size: number): void {
    if (this.#core.size !== size) throw new Error(`${this.#core.size} members live, not ${size}`)
  }

  /** Runs until the core has this many living members; returns the virtual time that it took. */
  runToSize(size: number): number {
    const startMs = this.#now
    while (this.#core.size !== size && this.#now - startMs < MINUTE) this.run(10)
    this.expectSize(size)
    return this.#now - startMs
  }

  /** The core's processor time during an action, and the figures that the action returns. */
  costOf(action: () => Fields | undefined): Figures {
    const fromMs = this.#coreMs
    return { ...action(), ms: this.#coreMs - fromMs }
  }

  /** How much a counter of the core rises during an action. */
  riseOf(counter: string, action: () => void): number {
    const read = () => this.#core.counters()[counter] ?? 0
    const before = read()
    action()
    return read() - before
  }

  /** Lets the core receive what members have said, without waiting for its next timer. */
  wake(): void {
    this.#step({ kind: 'tick' })
  }

  run(ms: number): void {
    const end = this.#now + ms
    while (this.#core.deadline <= end) {
      this.#now = Math.max(this.#now, this.#core.deadline)
      this.#step({ kind: 'tick' })
    }
    this.#now = end
  }

  #timedStep(now: number, input: Input): readonly Effect[] {
    const fromMs = cpuMs()
    const effects = this.#core.step(now, input)
    this.#coreMs += cpuMs() - fromMs
    return effects
  }

  #step(input: Input): void {
    this.crowd.step(this.#now, input)
  }
}

function aliveOf(index: number, incarnation: number, meta?: Uint8Array): Message {
  const { ip: addr, port } = addressOf(index)
  const fields = { addr, port, meta: meta ?? new Uint8Array(0), vsn: VERSIONS }
  return { kind: 'alive', incarnation, node: nameOf(index), ...fields }
}

function accusationOf(kind: 'suspect' | 'dead', about: number, by: number): Message {
  return { kind, incarnation: 3, node: nameOf(about), from: nameOf(by) }
}

const range = (first: number, count: number) => Array.from({ length: count }, (_, at) => first + at)

export const members: Subject = {
  name: 'members',
  sizes: [100, 1000, 10_000],
  run: async (size, measure) => {
    const member = new VirtualMember()
    const { crowd } = member
    const [all, others] = [range(1, size), range(size + 1, size)]
    crowd.grow(1, size)
    await measure('join', () => {
      member.join(1)
      member.run(10 * SECOND)
    })
    await measure('a quiet minute', () => member.run(MINUTE))
    await measure('all change', () => member.hear(all, (index) => aliveOf(index, 2)))
    await measure('all are suspected and answer', () => {
      crowd.say(
        1,
        all.slice(1).map((index) => accusationOf('suspect', index, 1)),
      )
      member.hear(all, (index) => aliveOf(index, 4))
    })
    await measure('all leave', () => {
      crowd.clear()
      member.hear(
        all,
        (index) => ({ ...accusationOf('dead', index, index), incarnation: 4 }) as Message,
      )
    })
    await measure('they are forgotten', () => member.run(5 * MINUTE))
    await measure('others come', () => {
      crowd.grow(size + 1, size)
      member.join(size + 1)
      member.run(10 * SECOND)
    })
    await measure('all fail', () => {
      crowd.clear()
      member.hear(others, (index) => accusationOf('dead', index, size + 1))
      member.run(MINUTE)
    })
    await measure('they are forgotten, too', () => member.run(5 * MINUTE))
  },
}

/**
 * A table with `membersMax` rows, through a deployment of five members a second and a mass crash.
 * `ms` is the processor time of the core alone, and `mib` of the join is the memory of the table.
 */
export const fullTable: Subject = {
  name: 'a full table',
  sizes: [1000, 10_000],
  run: async (size, measure) => {
    const member = new VirtualMember(size)
    const { crowd } = member
    const [replaced, crashed] = [range(3, size / 10), range(size / 2, size / 10)]
    const step = (name: string, action: () => Fields | undefined) =>
      measure(name, () => member.costOf(action), 'own')
    crowd.grow(1, size - 1)
    await step('join', () => {
      member.join(1)
      member.runToSize(size)
    })
    member.run(10 * SECOND)
    await step('serve a join', () => {
      crowd.askForTable(2)
      const sentBytes = member.riseOf('stream_bytes_sent_total', () => member.wake())
      member.run(10)
      return { sent_kb: round(sentBytes / 1000, 1) }
    })
    await step('a quiet minute', () => void member.run(MINUTE))
    await step('a tenth are replaced', () => ({
      refused: member.riseOf('rx_drop_table_full_total', () => {
        for (const index of replaced) replace(member, index, size + index)
      }),
    }))
    member.expectSize(size)
    await step('a tenth crash', () => {
      for (const index of crashed) crowd.remove(index)
      const report = { kind: 'dead', incarnation: 1, from: nameOf(1), witness: nameOf(2) } as const
      crowd.say(
        1,
        crashed.map((index) => ({ node: nameOf(index), ...report })),
      )
      member.wake()
      const failedMs = member.runToSize(size - crashed.length)
      member.run(Math.max(0, SECOND - failedMs))
      return { all_failed_ms: failedMs }
    })
  },
}

function replace(member: VirtualMember, leaving: number, joining: number): void {
  const { crowd } = member
  crowd.remove(leaving)
  crowd.grow(joining, 1)
  crowd.say(1, [accusationOf('dead', leaving, leaving), aliveOf(joining, 1, metaOfTags(new Map()))])
  member.run(SECOND / 5)
}

/** Names that come and go: none is there twice, as with containers. */
export const names: Subject = {
  name: 'names that came and went',
  sizes: [1000, 10_000],
  run: async (size, measure) => {
    const member = new VirtualMember()
    const { crowd } = member
    const atOnce = 500
    crowd.grow(1, 3)
    member.join(1)
    member.run(SECOND)
    await measure('come and go', () => {
      for (let first = 10; first < size; first += atOnce) {
        const some = range(first, atOnce)
        crowd.say(
          1,
          some.map((index) => aliveOf(index, 1)),
        )
        member.run(5 * SECOND)
        crowd.say(
          1,
          some.map((index) => accusationOf('dead', index, index)),
        )
        member.run(MINUTE)
      }
    })
    await measure('a quiet day', () => member.run(25 * 60 * MINUTE))
  },
}
