// The programs of the guide that divide work among processes, run as a reader runs them.

import { afterEach, expect, test } from 'vitest'
import { Machine } from './machine.ts'
import { type Block, guideProgram as guide, page } from './pages.ts'

let machine = new Machine()

afterEach(async () => {
  await machine.close()
  machine = new Machine()
})

/** The lines of the first output that the guide shows below a program. */
function linesBelow({ page: path, line }: Block): readonly string[] {
  const text = page(path).blocks.find((one) => one.line > line && one.language === 'text')
  return text?.code.trimEnd().split('\n') ?? []
}

test('the first process writes the report, and the others say so', async () => {
  const report = guide('report.mjs')
  const first = await machine.open(report)
  await first.ended
  const second = await machine.open(report)
  await second.ended
  expect([first.lines, second.lines]).toEqual(linesBelow(report).map((line) => [line]))
})

test('the poller moves to the second process when the first one crashes', async () => {
  const first = await machine.open(guide('poller.mjs'))
  await first.shows('polling')
  const second = await machine.open(guide('poller.mjs'))
  await second.ended
  await machine.settled()
  expect(second.lines).toEqual([])
  await first.crash()
  await second.shows('polling')
})

test('a second process takes some of the rooms', async () => {
  const rooms = guide('rooms.mjs')
  const first = await machine.open(rooms)
  await first.ended
  await machine.open(rooms)
  await first.shows(linesBelow(rooms).join('\n'))
  expect(first.lines).toEqual(linesBelow(rooms))
})

test('a second process adds a connection of the same user', async () => {
  const online = guide('online.mjs')
  const first = await machine.open(online)
  await first.ended
  await machine.open(online)
  await first.shows(linesBelow(online).join('\n'))
})

test('each process gets the lock', async () => {
  for (const _ of [1, 2])
    await (await machine.open(guide('refresh.mjs'))).shows('refreshing the token')
})
