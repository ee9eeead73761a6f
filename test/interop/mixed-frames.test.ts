// Tests encrypted links beside real processes of earlier releases. Those before 0.5.0 read neither marks nor shared frames.

import { expect, onTestFinished, test, vi } from 'vitest'
import { LinkFrames } from '../../src/core/wire/index.ts'
import { createNode } from '../../src/index.ts'
import { VERSIONS, versionsFrom } from '../../verify/releases/list.ts'
import { distOf } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const TEXTS = ['one', 'x'.repeat(100_000), 'three']

test.each(versionsFrom('0.2.0'))(
  'beside release %s, only members from 0.5.0 on share frames, and released locks are free',
  async (release) => {
    const family = 200 + VERSIONS.indexOf(release)
    const place = (name: string, at: number) => ({
      name,
      bind: `${loopback(family, at)}:7946`,
      join: `${loopback(family, 1)}:7946`,
      keyring: [Buffer.alloc(16, 1).toString('base64')],
    })
    const dist = distOf(release)
    await using a = await createNode({ ...place('a', 1), logger: false })
    await using b = await createNode({ ...place('b', 2), logger: false })
    await using c = await createNode({ ...place('c', 3), logger: false })
    const old = new ReleaseMember(dist, place('old', 4))
    onTestFinished(() => old.kill())
    await Promise.all([a, b, c].map((node) => node.ready({ atLeast: 4 })))
    const heard: string[] = []
    for (const node of [b, c]) await node.topic('t').subscribe(({ text }) => void heard.push(text))
    await old.ask('subscribe', 't')
    expect((await a.topic('t').publish('first')).taken).toHaveLength(3)

    const packShared = vi.spyOn(LinkFrames, 'packShared')
    onTestFinished(() => packShared.mockRestore())
    for (const text of TEXTS) await a.topic('t', { receipts: false }).publish(text)
    await until(
      'all have all',
      () => heard.length === 8 && old.events('topic').length === 4,
      20_000,
    )
    expect(old.events('topic').map(({ text }) => text)).toEqual(['first', ...TEXTS])
    expect(new Set(packShared.mock.calls.map(([all]) => all.length))).toEqual(
      new Set([versionsFrom('0.5.0').includes(release) ? 3 : 2]),
    )
    expect((await a.request('old', 'echo', 'hi', { timeoutMs: 5000 })).text).toBe('old to a: hi')

    // The earlier release votes on most of these keys.
    for (const key of 'stuvwxyz')
      for (const node of [a, b]) await node.lock(key, () => {}, { timeoutMs: 5000 })
    const onUnfinished = vi.fn()
    await a.leave({ onUnfinished })
    expect(onUnfinished).not.toHaveBeenCalled()
  },
  300_000,
)
