// Tests the output and exit codes of `hearsay remove`.

import { expect, test } from 'vitest'
import { startAmongOthers } from './support/running-agent.ts'

const terminal = { isTerminal: true, env: { NO_COLOR: '1' } }

test('remove names the members that it did not reach, and --local asks none', async () => {
  await using agent = await startAmongOthers()
  expect(await agent.ask('remove dan --yes')).toMatchObject({
    exit: 0,
    out: 'removed dan at 1 member\n',
    err: 'note: not at bob and cat: no answer; repeat the command with --yes later\n',
  })
  expect(await agent.ask('remove eve --yes --local')).toMatchObject({
    out: 'removed eve at this agent only\n',
    err: '',
  })
})

test('remove asks for confirmation, and exits with 1 for an alive and 6 for an unknown member', async () => {
  await using agent = await startAmongOthers()
  expect((await agent.ask('remove bob --yes')).exit).toBe(1)
  expect((await agent.ask('remove zoe --yes')).exit).toBe(6)
  const unasked = await agent.ask('remove dan')
  expect(unasked.exit).toBe(2)
  expect(unasked.err).toContain('--yes')
  expect(await agent.ask('remove dan', { answer: 'n' })).toMatchObject({ exit: 1, out: '' })
  expect((await agent.ask('remove dan --dry-run')).out).toBe('would remove dan, which is failed\n')
  expect(agent.world.rowByName.has('dan')).toBe(true)
  expect((await agent.ask('remove dan', { answer: 'y' })).exit).toBe(0)
  expect(agent.world.rowByName.has('dan')).toBe(false)
})

test('remove takes several names, warns before it asks, and removes none if one is alive', async () => {
  await using agent = await startAmongOthers()
  expect((await agent.ask('remove dan bob --yes')).exit).toBe(1)
  expect(agent.world.rowByName.has('dan')).toBe(true)
  expect(await agent.ask('remove dan eve --local', { answer: 'y' })).toMatchObject({
    out: 'removed dan at this agent only\nremoved eve at this agent only\n',
    err: expect.stringContaining('check on its host that it has stopped for good'),
  })
})

test('remove accepts the names in kv stats that are not in the member table', async () => {
  await using agent = await startAmongOthers()
  agent.world.state.waitingFor = ['dan', "ghost's"]
  const { out, err } = await agent.ask('kv stats', terminal)
  expect(out).toMatch(/^absent +2 +Absent members/m)
  expect(err).toContain(
    "dan and ghost's; only if you have seen on its host that it has stopped for good: hearsay remove dan",
  )
  expect((await agent.ask('kv stats -o name')).out).toBe("dan\nghost's\n")
  const asked = await agent.ask(['remove', "ghost's", '--dry-run'])
  expect(asked.out).toBe("would remove ghost's, which is absent, and still counts for majorities\n")
  expect((await agent.ask(['remove', "ghost's", '--yes'])).exit).toBe(0)
})
