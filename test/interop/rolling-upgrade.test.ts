// Tests a rolling upgrade of a cluster with shared values, and its rollback: process by process, while
// members set and delete keys. Nothing may be lost, and no deleted key may return.

import { describe, test } from 'vitest'
import { LAST, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { temporaryFolder } from './support/program.ts'
import { sleep, until } from './support/waiting.ts'

const NAMES = ['a', 'b', 'c'] as const
/** Only the members in `NAMES` have data folders. */
const WITHOUT_FOLDERS = ['d', 'e', 'f', 'g', 'h', 'i'] as const
const ALL = [...NAMES, ...WITHOUT_FOLDERS]
type Name = (typeof ALL)[number]

class Upgrade {
  readonly #members = new Map<Name, ReleaseMember>()
  readonly #folders = new Map<Name, string>(NAMES.map((name) => [name, temporaryFolder()]))
  readonly #expected = new Map<string, string>()
  readonly #family: number

  constructor(family: number) {
    this.#family = family
  }

  start(dist: string, name: Name): void {
    const place = (at: number) => `${loopback(this.#family, at + 1)}:7946`
    const dataDir = this.#folders.get(name)
    const state = dataDir === undefined ? undefined : { dataDir, durability: 'fsync' }
    const join = ALL.flatMap((one, at) =>
      this.#folders.has(one) === this.#folders.has(name) ? place(at) : [],
    )
    const options = { name, bind: place(ALL.indexOf(name)), label: 'upgrade', join, state }
    this.#members.set(name, new ReleaseMember(dist, options))
  }

  async stateReady(name: Name): Promise<void> {
    await this.#members.get(name)?.ask('stateReady')
  }

  async end(name: Name, how: 'leave' | 'kill'): Promise<void> {
    const member = this.#members.get(name)
    this.#members.delete(name)
    if (how === 'leave') await member?.ask('leave')
    else await member?.kill()
  }

  async set(name: Name, key: string, value: string): Promise<void> {
    await this.#members.get(name)?.ask('setShared', key, value)
    this.#expected.set(key, value)
  }

  async delete(name: Name, key: string): Promise<void> {
    await this.#members.get(name)?.ask('deleteShared', key)
    this.#expected.delete(key)
  }

  /** Waits until all running members read exactly what was written and not deleted. */
  async agree(): Promise<void> {
    for (const [name, member] of this.#members) {
      const isRight = async () => this.#isRight(await member.ask('allShared'))
      await until(`${name} reads ${this.#expected.size} keys`, isRight, 20_000)
    }
  }

  #isRight(read: unknown): boolean {
    const expected = [...this.#expected].map(([key, value]) => `${key}=${value}`).sort()
    return JSON.stringify(read) === JSON.stringify(expected)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of [...this.#members.keys()]) await this.end(name, 'kill')
  }
}

describe('an upgrade, one process after the other', () => {
  test.concurrent('loses no write and brings back no deleted key', async () => {
    await using upgrade = new Upgrade(78)
    for (const name of NAMES) upgrade.start(LAST, name)
    for (const name of NAMES) {
      for (let at = 0; at < 20; at++) await upgrade.set(name, `${name}-${at}`, `by ${name}`)
    }
    await upgrade.agree()
    for (const [at, name] of NAMES.entries()) {
      const other = NAMES[(at + 1) % NAMES.length] ?? name
      await upgrade.delete(other, `${name}-0`)
      await upgrade.agree()
      await upgrade.end(name, at === 1 ? 'kill' : 'leave')
      // The member that is away must learn of these when it returns.
      await upgrade.delete(other, `${name}-1`)
      await upgrade.set(other, `${name}-2`, `by ${other}`)
      await upgrade.set(other, `new-${at}`, `by ${other}`)
      upgrade.start(TODAY, name)
      await upgrade.agree()
      await upgrade.delete(name, `${other}-3`)
      await upgrade.set(name, `${other}-4`, `by ${name}`)
      await upgrade.agree()
    }
    // All run today's release: from now on deletions are forgotten.
    await sleep(5000)
    await upgrade.agree()
    for (const name of NAMES) await upgrade.end(name, 'kill')
    for (const name of NAMES) upgrade.start(TODAY, name)
    await upgrade.agree()
  })
})

describe('a rollback to the last release, by the steps of the manual', () => {
  test.concurrent('with data folders keeps what was written today, also after a full stop', async () => {
    await using rollback = new Upgrade(230)
    for (const name of NAMES) rollback.start(TODAY, name)
    for (const name of NAMES) await rollback.set(name, `${name}-0`, `by ${name}`)
    for (const name of NAMES) {
      await rollback.agree()
      await rollback.set(name, `${name}-1`, 'today')
      await rollback.delete(name, `${name}-0`)
      await rollback.end(name, 'leave')
      rollback.start(LAST, name)
    }
    await rollback.agree()
    for (const name of NAMES) await rollback.end(name, 'leave')
    for (const name of NAMES) rollback.start(LAST, name)
    await rollback.agree()
  })

  test.concurrent('without data folders hands all values to the new processes', async () => {
    await using rollback = new Upgrade(231)
    const pairs = [
      ['d', 'g'],
      ['e', 'h'],
      ['f', 'i'],
    ] as const
    for (const [name] of pairs) rollback.start(TODAY, name)
    for (const [name] of pairs) await rollback.set(name, `${name}-0`, `by ${name}`)
    await rollback.agree()
    for (const [name, successor] of pairs) {
      rollback.start(LAST, successor)
      await rollback.stateReady(successor)
      await rollback.set(name, `${name}-1`, 'today')
      await rollback.delete(name, `${name}-0`)
      await rollback.end(name, 'leave')
    }
    await rollback.agree()
  })
})
