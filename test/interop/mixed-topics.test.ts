// Tests topics beside real processes of earlier releases, which read neither marks, stamps nor the tree.

import { expect, onTestFinished, test, vi } from 'vitest'
import { createNode } from '../../src/index.ts'
import { VERSIONS, versionsFrom } from '../../verify/releases/list.ts'
import { distOf, TODAY } from './support/builds.ts'
import { ReleaseMember } from './support/earlier-release.ts'
import { loopback } from './support/place.ts'
import { until } from './support/waiting.ts'

const TEXTS = ['one', 'x'.repeat(100_000), 'three']

test.each(versionsFrom('0.2.0'))(
  'topics work in both directions beside release %s, also after restarts',
  async (release) => {
    const family = 150 + VERSIONS.indexOf(release)
    const dists = { old: distOf(release), new: TODAY }
    const places = {
      old: `${loopback(family, 1)}:7946`,
      new: `${loopback(family, 2)}:7946`,
    }
    const start = (name: 'old' | 'new') => {
      const member = new ReleaseMember(dists[name], {
        name,
        bind: places[name],
        join: Object.values(places),
      })
      onTestFinished(() => member.kill())
      return member
    }
    const members = { old: start('old'), new: start('new') }
    const exchange = async (topic: string) => {
      const both = Object.values(members)
      for (const member of both)
        await until(
          'both have joined',
          async () => String(await member.ask('alive')) === 'new,old',
          20_000,
        )
      for (const member of both) await member.ask('subscribe', topic)
      await members.new.ask('publishWithoutReceipts', topic, TEXTS)
      expect(await members.new.ask('publish', topic, ['four'])).toEqual([
        { taken: ['new', 'old'], failed: [] },
      ])
      await members.old.ask('publish', topic, ['five'])
      for (const member of both) {
        const heard = () => member.events('topic').filter(({ name }) => name === topic)
        await until(`${member.name} has all messages`, () => heard().length === 5, 20_000)
        expect(heard().map(({ text }) => text)).toEqual([...TEXTS, 'four', 'five'])
      }
    }

    await exchange('first')
    await members.new.ask('leave')
    await members.new.kill()
    members.new = start('new')
    await exchange('after a leave')
    expect(members.old.events('gap').filter(({ name }) => name?.includes('first'))).toEqual([])
    await members.old.kill()
    await until('new has a gap', () => members.new.events('gap').length > 0, 20_000)
    members.old = start('old')
    await exchange('after a crash')
  },
  300_000,
)

test('a wide topic leaves the tree while a member of an earlier release is there, in order and without a gap', async () => {
  const dist = distOf('0.3.0')
  const place = (at: number) => ({
    bind: `${loopback(150, at)}:7946`,
    join: `${loopback(150, 1)}:7946`,
  })
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} }
  const start = async (at: number) => {
    const node = await createNode({ name: `n${at}`, logger, ...place(at) })
    onTestFinished(() => node.close())
    return node
  }
  const publisher = await start(1)
  const heardByEach: string[][] = []
  for (let at = 2; at <= 18; at++) {
    const node = await start(at)
    const heard: string[] = []
    node.on('gap', () => heard.push('gap'))
    await node.topic('wide').subscribe(({ text }) => heard.push(text))
    heardByEach.push(heard)
  }
  const topic = publisher.topic('wide', { receipts: false })
  const sent: string[] = []
  const treeCopies = () => publisher.metrics().user_copies_sent_total ?? 0
  const linkMessages = () => publisher.metrics().link_messages_sent_total ?? 0
  const routeTo = async (count: number) => {
    await until(
      `${count} subscribe`,
      async () => (await topic.subscribers()).length === count,
      20_000,
    )
    const before = { tree: treeCopies(), links: linkMessages() }
    const texts = Array.from({ length: 20 }, (_, at) => String(sent.length + at))
    sent.push(...texts)
    await Promise.all(texts.map((text) => topic.publish(text)))
    await until(
      'all have the messages',
      () => heardByEach.every(({ length }) => length >= sent.length),
      20_000,
    )
    if (linkMessages() - before.links >= count * texts.length) return 'direct'
    return treeCopies() > before.tree ? 'tree' : 'none'
  }

  expect(await routeTo(17)).toBe('tree')
  const old = new ReleaseMember(dist, { name: 'old', ...place(19) })
  onTestFinished(() => old.kill())
  await old.ask('subscribe', 'wide')
  expect(await routeTo(18)).toBe('direct')
  await until('old has the messages', () => old.events('topic').length >= 20, 20_000)
  expect(old.events('topic').map(({ text }) => text)).toEqual(sent.slice(20))
  expect(JSON.stringify(logger.warn.mock.calls)).toContain('publishers connect to every subscriber')
  await old.ask('leave')
  expect(await routeTo(17)).toBe('tree')
  for (const heard of heardByEach) expect(heard).toEqual(sent)
})
