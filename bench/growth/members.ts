// A member's whole life with many others: a real core in virtual time, among pretended members that
// join, change, are suspected, leave, fail and are forgotten.

import { Core, type Input, ipv4, makeConfig, metaOfTags, Random } from 'hearsay/core'
import type { Message } from 'hearsay/wire'
import { addressOf, Crowd, nameOf } from './fake-members.ts'
import type { Subject } from './measure.ts'

const VERSIONS = Uint8Array.of(1, 5, 2, 0, 0, 0)
const SECOND = 1000
const MINUTE = 60 * SECOND

class VirtualMember {
  readonly crowd: Crowd
  readonly #core: Core
  #now = 1_000_000
  #id = 0

  constructor(membersMax = 100_000) {
    const me = { name: 'me', advertise: ipv4(127, 0, 0, 1, 7946) }
    const config = makeConfig({ ...me, membersMax })
    this.#core = new Core(config, { random: new Random(1) })
    this.crowd = new Crowd(this.#core)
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

  run(ms: number): void {
    const end = this.#now + ms
    while (this.#core.deadline <= end) {
      this.#now = Math.max(this.#now, this.#core.deadline)
      this.#step({ kind: 'tick' })
    }
    this.#now = end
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

/** A table with `membersMax` rows, through a deployment of five members a second and a mass crash. */
export const fullTable: Subject = {
  name: 'a full table',
  sizes: [1000, 10_000],
  run: async (size, measure) => {
    const member = new VirtualMember(size)
    const { crowd } = member
    const [replaced, crashed] = [range(3, size / 10), range(size / 2, size / 10)]
    crowd.grow(1, size - 1)
    await measure('join', () => {
      member.join(1)
      member.run(10 * SECOND)
    })
    await measure('a quiet minute', () => member.run(MINUTE))
    await measure('a tenth are replaced', () => {
      for (const index of replaced) {
        crowd.remove(index)
        crowd.grow(size + index, 1)
        const newcomer = aliveOf(size + index, 1, metaOfTags(new Map()))
        crowd.say(1, [accusationOf('dead', index, index), newcomer])
        member.run(SECOND / 5)
      }
    })
    member.expectSize(size)
    await measure('a tenth crash', () => {
      for (const index of crashed) crowd.remove(index)
      const report = { kind: 'dead', incarnation: 1, from: nameOf(1), witness: nameOf(2) } as const
      crowd.say(
        1,
        crashed.map((index) => ({ node: nameOf(index), ...report })),
      )
      member.run(SECOND)
    })
    member.expectSize(size - crashed.length)
  },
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
