// Tests two agents with real nodes and sockets through the commands, all in one process.

import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freePorts } from '../../src/agent/demo/members.ts'
import { metricWords } from '../../src/agent/metrics/table.ts'
import { AS_INTERNAL } from '../../src/host/base/reserved-names.ts'
import { KEY_STORAGE_REQUEST } from '../../src/host/members/keys/key-storage.ts'
import { createNode } from '../../src/index.ts'
import { HAS_FILE_MODES } from '../systems.ts'
import { start } from './support/real-agent.ts'
import { inFolder } from './support/terminal.ts'

/** Keeps it apart from agents that run on this machine. */
const APART = ['--label', 'real-test']

/** Away from the ports of other tests, which use those from 7946 on, or any that is free. */
const OWN_PORTS = 17_946

test('two agents join, exchange an event, agree on the members, and leave', async () => {
  await inFolder(async (folder) => {
    const [a = 0, b = 0] = await freePorts(2, OWN_PORTS)
    const seed = `127.0.0.1:${a}`
    const ann = await start('ann', seed, folder, ['--join', seed, ...APART])
    const bob = await start('bob', `127.0.0.1:${b}`, folder, [
      '--join',
      seed,
      '--tag',
      'role=api',
      ...APART,
    ])

    expect(await ann.ask('members --expect 2 -o name')).toMatchObject({
      exit: 0,
      out: 'ann\nbob\n',
    })
    expect((await bob.ask('members --expect 2 -o name --tag role=api --timeout 0')).exit).toBe(5)
    expect((await bob.ask('event deploy v42 --wait -q')).exit).toBe(0)
    expect((await ann.ask('views')).exit).toBe(0)
    expect((await ann.ask('why bob')).out).toMatch(/^bob is ALIVE since/)
    const missed = await ann.ask('join 127.0.0.1:1 127.0.0.1:2 -o json')
    expect(missed.exit).toBe(1)
    expect(JSON.parse(missed.out).failures).toEqual(
      ['127.0.0.1:1', '127.0.0.1:2'].map((seed) =>
        expect.objectContaining({ seed, address: seed, reason: 'refused' }),
      ),
    )
    expect((await ann.ask('remove bob --yes')).exit).toBe(1)
    expect(JSON.parse((await ann.ask('doctor --json')).out).agent).toBe('ann')

    expect((await bob.ask('leave --yes')).exit).toBe(0)
    expect(await bob.ended).toBe(0)
    expect((await ann.ask('members --status left --expect 1 -o name')).out).toBe('bob\n')
    expect((await ann.ask('remove bob --yes')).exit).toBe(0)
    expect(await ann.stop()).toBe(0)
  })
})

test('shared values reach the other agent, and the metrics count them', async () => {
  await inFolder(async (folder) => {
    const [a = 0, b = 0] = await freePorts(2, OWN_PORTS)
    const seed = `127.0.0.1:${a}`
    const words = ['--join', seed, ...APART]
    const ann = await start('ann', seed, folder, words)
    const bob = await start('bob', `127.0.0.1:${b}`, folder, words)
    await ann.ask('members --expect 2 -q')

    const heard = bob.ask('kv watch --initial --count 1 --timeout 20s')
    expect((await ann.ask('kv set limit 100')).exit).toBe(0)
    expect(JSON.parse((await heard).out)).toMatchObject({
      key: 'limit',
      text: '100',
      writer: 'ann',
    })
    expect(Buffer.from((await bob.ask('kv get limit')).bytes).toString()).toBe('100')
    expect((await ann.ask('kv incr hits 2')).out).toBe('2\n')
    expect((await bob.ask('kv set role api --own')).exit).toBe(0)
    const metrics = await ann.metrics()
    // Counters are there before they count.
    const shown = [...metrics.matchAll(/^# TYPE hearsay_(\w+)/gm)].map(([, name]) => name)
    const described = [...metricWords.keys()]
    expect([...new Set(shown)].sort()).toEqual(described.sort())
    expect(metrics).toMatch(/^hearsay_state_rumors_sent_total [1-9]/m)
    for (const one of [ann, bob]) expect(await one.stop()).toBe(0)
  })
})

test('both sides report a different label or key, and join exits with 7', async () => {
  await inFolder(async (folder) => {
    const [a = 0, b = 0, c = 0] = await freePorts(3, OWN_PORTS)
    const address = (port: number) => `127.0.0.1:${port}`
    const label = async (name: string, port: number, words: readonly string[]) =>
      await start(name, address(port), folder, ['--join', address(port), ...words])
    const keys = join(folder, 'keys')
    writeFileSync(keys, Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 })
    const red = await label('red', a, ['--label', 'red', '--plaintext'])
    const blue = await label('blue', b, ['--label', 'blue'])
    const locked = await label('locked', c, ['--label', 'red', '--keyring-file', keys])
    for (const [port, cause] of [
      [b, 'its label differs'],
      [c, 'it has a key, and this node has none'],
    ] as const) {
      const { exit, err } = await red.ask(`join ${address(port)}`)
      expect(err).toContain(cause)
      expect(exit).toBe(7)
    }
    const findings = JSON.parse((await blue.ask('doctor --json')).out).findings
    expect(findings).toContainEqual(
      expect.objectContaining({ severity: 'warning', check: 'label' }),
    )
    for (const one of [red, blue, locked]) expect(await one.stop()).toBe(0)
  })
})

test('keys rotate replaces the key at all agents and in their key files', async () => {
  await inFolder(async (folder) => {
    const [a = 0, b = 0] = await freePorts(2, OWN_PORTS)
    const seed = `127.0.0.1:${a}`
    const [old, fresh] = [1, 2].map((fill) => Buffer.alloc(32, fill).toString('base64'))
    const fileOf = (name: string, key = old) => {
      const path = join(folder, `${name}.keys`)
      writeFileSync(path, `# shop\n${key}\n`, { mode: 0o640 })
      return path
    }
    const words = (name: string) => ['--join', seed, '--keyring-file', fileOf(name), ...APART]
    const ann = await start('ann', seed, folder, words('ann'))
    const bob = await start('bob', `127.0.0.1:${b}`, folder, words('bob'))
    await ann.ask('members --expect 2 -q')

    const rotated = await ann.ask(['keys', 'rotate', fileOf('new', fresh)])
    expect(rotated).toMatchObject({ exit: 0 })
    expect(rotated.err).not.toContain('warning')
    const { keys } = JSON.parse((await bob.ask('keys --json')).out)
    expect(keys).toMatchObject([{ heldBy: ['ann', 'bob'], usedBy: ['ann', 'bob'] }])
    for (const name of ['ann', 'bob']) {
      const path = join(folder, `${name}.keys`)
      expect(readFileSync(path, 'utf8')).toBe(`# shop\n${fresh}\n`)
      if (HAS_FILE_MODES) expect(statSync(path).mode & 0o777).toBe(0o640)
    }
    for (const one of [ann, bob]) expect(await one.stop()).toBe(0)
  })
})

test('keys rotate names the members that cannot store the key, and what to update', async () => {
  await inFolder(async (folder) => {
    const [port = 0] = await freePorts(1, OWN_PORTS)
    const seed = `127.0.0.1:${port}`
    const [old = '', fresh = ''] = [1, 2].map((fill) => Buffer.alloc(32, fill).toString('base64'))
    const [secret, next] = [join(folder, 'secret'), join(folder, 'new.key')]
    writeFileSync(secret, old, { mode: 0o400 })
    writeFileSync(next, fresh, { mode: 0o600 })
    const ann = await start('ann', seed, folder, [
      '--join',
      seed,
      '--keyring-file',
      secret,
      ...APART,
    ])
    const options = { bind: '127.0.0.1:0', join: seed, label: 'real-test', keyring: [old] }
    await using _plain = await createNode({ name: 'plain', ...options })
    await using careful = await createNode({ name: 'careful', ...options })
    careful.keys.onChange(() => {})
    await using mute = await createNode({ name: 'mute', ...options })
    const removeHandler = mute.onRequest(KEY_STORAGE_REQUEST, () => '', AS_INTERNAL)
    removeHandler()
    await ann.ask('members --expect 4 -q')

    const { exit, err } = await ann.ask(['keys', 'rotate', next])
    expect(exit).toBe(0)
    expect(err).toMatch(/ann cannot store the key; update .*secret before/)
    expect(err).toContain('plain cannot store the key; update the secret or variable')
    expect(err).toContain('careful passed the key to keys.onChange')
    expect(err).toContain('mute did not confirm')
    expect(await ann.stop()).toBe(0)
  })
})
