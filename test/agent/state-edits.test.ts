// Tests the parameters with which the HTTP API edits a key of a shared map, with a real server.

import { expect, test } from 'vitest'
import { type RunningAgent, startAmongOthers } from './support/running-agent.ts'

async function ask(agent: RunningAgent, method: string, query = '', body?: string) {
  const headers = { 'Content-Type': 'application/json', Authorization: `Bearer ${agent.token}` }
  const url = `${agent.url}/v1/state/maps/prices/tea${query}`
  const answer = await fetch(url, { method, headers, body: body ?? null })
  const { error, ...rest } = JSON.parse(await answer.text())
  return { status: answer.status, ...rest, ...error }
}

const CHANGED = { status: 409, code: 'changed' }

test('`replaces` writes and deletes only the value that the caller saw', async () => {
  await using agent = await startAmongOthers()
  expect((await ask(agent, 'PUT', '?replaces=none', '1')).status).toBe(200)
  expect(await ask(agent, 'PUT', '?replaces=none', '2')).toMatchObject(CHANGED)
  const first = `?replaces=${(await ask(agent, 'GET')).hash}`
  expect((await ask(agent, 'PUT', first, '2')).status).toBe(200)
  expect(await ask(agent, 'PUT', first, '3')).toMatchObject(CHANGED)
  expect(await ask(agent, 'DELETE', first)).toMatchObject(CHANGED)
  const { text, hash } = await ask(agent, 'GET')
  expect(text).toBe('2')
  expect((await ask(agent, 'DELETE', `?replaces=${hash}`)).status).toBe(200)
  expect(await ask(agent, 'PUT', `?replaces=${hash}`, '3')).toMatchObject(CHANGED)
  expect((await ask(agent, 'PUT', '?replaces=2', '3')).code).toBe('bad-request')
})

test('`replaces` keeps expiry and lease unless the caller gives them, and a plain write drops them', async () => {
  await using agent = await startAmongOthers()
  await ask(agent, 'PUT', '?ttlMs=3600000&lease=true', '1')
  const same = `?replaces=${(await ask(agent, 'GET')).hash}`
  await ask(agent, 'PUT', same, '1')
  expect(await ask(agent, 'GET')).toMatchObject({ lease: true, expires: expect.any(String) })
  await ask(agent, 'PUT', `${same}&lease=false`, '1')
  expect(await ask(agent, 'GET')).toMatchObject({ lease: false, expires: expect.any(String) })
  await ask(agent, 'PUT', '', '1')
  expect(await ask(agent, 'GET')).toMatchObject({ lease: false, expires: null })
})

test('`check=required` refuses a value that no member can judge', async () => {
  await using agent = await startAmongOthers()
  const refused = { status: 409, code: 'unchecked' }
  expect(await ask(agent, 'PUT', '?check=required', '1')).toMatchObject(refused)
  expect((await ask(agent, 'PUT', '?check=true', '1')).status).toBe(200)
})
