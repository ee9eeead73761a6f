// The lists of `hearsay kv` are whole in every format, or say what they lack.

import { expect, test } from 'vitest'
import { type RunningAgent, startAmongOthers } from './support/running-agent.ts'

async function withKeys(count: number): Promise<RunningAgent> {
  const agent = await startAmongOthers()
  const value = new Uint8Array(0)
  for (let at = 0; at < count; at++)
    agent.world.state.perform('bob', { kind: 'state-set', key: `${at}`, value })
  return agent
}

test('kv lists more than 10,000 keys and names in full', async () => {
  await using agent = await startAmongOthers()
  const state = agent.world.state.of('ann')
  for (let at = 0; at < 10_001; at++) {
    await state.map('carts').set(`cart-${at}`, at)
    await state.counter(`visits-${at}`).add()
  }
  for (const words of ['ls --map carts -o name', 'ls --map carts -o ndjson', 'maps vis -o name']) {
    const { exit, out } = await agent.ask(`kv ${words}`)
    expect([words, exit, out.trimEnd().split('\n').length]).toEqual([words, 0, 10_001])
  }
})

test.each(['name', 'ndjson', 'json'])('kv ls -o %s says what --limit leaves out', async (form) => {
  await using agent = await withKeys(3)
  const { exit, err } = await agent.ask(`kv ls --nodes --limit 1 -o ${form}`)
  expect([exit, err]).toEqual([0, '--limit 1 leaves out 2 more\n'])
})

test('kv ls exits with 4 if one answer cannot hold the list', async () => {
  await using agent = await withKeys(100_002)
  const { exit, err } = await agent.ask('kv ls --nodes -o name')
  expect([exit, err]).toEqual([4, expect.stringContaining('the list lacks 2 more')])
})
