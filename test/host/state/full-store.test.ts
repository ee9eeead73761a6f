// Tests a member that has no room for the writes of others.

import { expect, onTestFinished, test, vi } from 'vitest'
import { Replica } from '../../../src/core/state/replica.ts'
import { NO_AMOUNT } from '../../../src/core/state/room.ts'
import type { Node } from '../../../src/index.ts'
import { simCluster } from '../../../src/testing/index.ts'

const NO_ROOM = expect.objectContaining({ code: 'HEARSAY_NO_ROOM' })
const options = { logger: false } as const
const flagsOf = (node: Node) => node.state.map<boolean>('flags')

/** It takes 200,000 keys to fill a store, so each arriving write only seems that large. */
function fillStores(): () => void {
  const huge = { size: 1e9, bytes: 1e9, pages: NO_AMOUNT }
  const spy = vi.spyOn(Replica.prototype, 'forecast').mockReturnValue(huge)
  onTestFinished(() => spy.mockRestore())
  return () => spy.mockRestore()
}

test('reads throw for as long as a write of another member has no room', async () => {
  await using cluster = await simCluster({ nodes: 2, options })
  const [read, written] = [flagsOf(cluster.node('n1')), flagsOf(cluster.node('n2'))]
  await written.set('sale', true)
  const makeRoom = fillStores()
  await written.set('sale', false, { acks: 1 })
  for (let second = 0; second < 300; second++) {
    await cluster.run(1000)
    expect(() => read.get('sale')).toThrow(NO_ROOM)
  }
  expect(read.keys()).toEqual(['sale'])
  makeRoom()
  await cluster.run(70_000)
  expect(read.get('sale')).toBe(false)
})

test('a start without room for the values rejects, and says so', async () => {
  await using cluster = await simCluster({ nodes: 1, options })
  await flagsOf(cluster.node('n1')).set('sale', true)
  fillStores()
  await expect(cluster.add('new', options)).rejects.toThrow('exceed the room')
})
