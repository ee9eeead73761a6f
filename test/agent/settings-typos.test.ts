// Tests settings with leftovers of shells, env files and manifests, and mistyped names of
// variables: they are read as intended, rejected or reported.

import { describe, expect, test } from 'vitest'
import { HAS_CASE_IN_VARIABLES } from '../systems.ts'
import { FakeWorld } from './support/fake-world.ts'
import { startAgent } from './support/running-agent.ts'
import { runWords } from './support/terminal.ts'

const key = Buffer.alloc(32, 77).toString('base64')

async function check(env: Readonly<Record<string, string>>, words: readonly string[] = []) {
  const argv = ['agent', '--check-config', '--json', ...words]
  const { exit, out, err } = await runWords(argv, new FakeWorld(), { env })
  const { config = [], remarks = [] } = exit === 0 ? JSON.parse(out) : {}
  const given = config.filter((row: { origin: string }) => row.origin !== 'default')
  return { exit, err, remarks, values: given.map((row: { value: unknown }) => row.value) }
}

test.each([
  ['HEARSAY_NAME', '"api-1"\r', 'api-1'],
  ['HEARSAY_PROBE_INTERVAL', "'2s'", '2s'],
  ['HEARSAY_GOSSIP_NODES', ' "3"\r\n', 3],
  ['HEARSAY_STRICT', 'TRUE\r', true],
  ['HEARSAY_LOG_LEVEL', 'WARN', 'warn'],
  ['HEARSAY_HTTP', '"off"', 'off'],
  ['HEARSAY_JOIN', '"10.0.0.4, 10.0.0.5"', ['10.0.0.4', '10.0.0.5']],
  ['HEARSAY_JOIN', '"10.0.0.4","10.0.0.5"', ['10.0.0.4', '10.0.0.5']],
  ['HEARSAY_JOIN', '["10.0.0.4", "[::1]:7946"]', ['10.0.0.4', '[::1]:7946']],
  ['HEARSAY_JOIN', '[::1]:7946', ['[::1]:7946']],
  ['HEARSAY_JOIN', '10.0.0.4\n10.0.0.5\n', ['10.0.0.4', '10.0.0.5']],
  ['HEARSAY_TAGS', '"role=api"', { role: 'api' }],
  ['HEARSAY_TAGS', 'role = api,eq=a=b\r', { role: 'api', eq: 'a=b' }],
  ['HEARSAY_TAGS', '{"role":"api"}', { role: 'api' }],
])('%s=%j is read as intended', async (name, text, value) => {
  expect((await check({ HEARSAY_KEY: key, [name]: text })).values).toEqual([value])
})

// A label and a folder of that name may be in use: without the quotes it would be another cluster.
test.each([
  ['HEARSAY_LABEL', '"shop"'],
  ['HEARSAY_LABEL', 'shop\r'],
  ['HEARSAY_LABEL', '""'],
  ['HEARSAY_LABEL', 'caf\ufffd'],
  ['HEARSAY_DATA_DIR', "'/var/lib/hearsay'"],
  ['HEARSAY_TAGS', 'role="api"'],
  ['HEARSAY_PROBE_INTERVAL', '2000'],
  ['HEARSAY_STRICT', 'enabled'],
])('%s=%j is rejected, and the error has the value', async (name, text) => {
  const { exit, err } = await check({ HEARSAY_NAME: 'ann', [name]: text })
  expect([exit, err]).toEqual([2, expect.stringContaining(`${name}: `)])
  expect(err).toContain('got ')
})

test.each([
  ['HEARSAY_TAGS', 'zone=$(ZONE)', 'the variable was not replaced'],
  ['HEARSAY_LABEL', '$' + '{LABEL}', 'the variable was not replaced'],
  ['HEARSAY_TAGS', 'role=api zone=a', 'only commas separate pairs'],
  ['HEARSAY_JOIN', '', 'empty variables are ignored: HEARSAY_JOIN'],
])('%s=%j is accepted with the warning: %s', async (name, text, remark) => {
  const { exit, remarks } = await check({ [name]: text })
  expect([exit, remarks]).toEqual([0, [expect.stringContaining(remark)]])
})

describe('an unknown variable', () => {
  test.each([
    ['HEARSAY_LABLE', 'HEARSAY_LABEL'],
    ['HEARSAY_TAG', 'HEARSAY_TAGS'],
    ['HEARSAY_HTTP_NAME', 'HEARSAY_HTTP_NAMES'],
    ['HEARSAY_PROBE_INTERVAL_MS', 'HEARSAY_PROBE_INTERVAL'],
    ['HEARSAY_BIND_ADDR', 'HEARSAY_BIND'],
    ['HEARSAY_NODE_NAME', 'HEARSAY_NAME'],
    ['HEARSEY_LABEL', 'HEARSAY_LABEL'],
  ])('such as %s is reported with the nearest valid one', async (name, meant) => {
    const said = `${name}: unknown variable; did you mean ${meant}?`
    expect(await check({ [name]: 'x' })).toMatchObject({ exit: 0, remarks: [said] })
  })

  test('in lower case is reported, unless the system ignores the case', async () => {
    const said = 'hearsay_label: unknown variable; did you mean HEARSAY_LABEL?'
    const remarks = HAS_CASE_IN_VARIABLES ? [said] : []
    expect(await check({ hearsay_label: 'x' })).toMatchObject({ exit: 0, remarks })
  })

  test('is reported in the log of the agent', async () => {
    await using agent = await startAgent([], new FakeWorld(), { HEARSAY_LABLE: 'shop' })
    expect(agent.terminal.log).toContain('did you mean HEARSAY_LABEL?')
  })

  test.each([
    ['HEARSAY_KEYS', key, 'HEARSAY_KEY'],
    ['HEARSAY_KYE', key, 'HEARSAY_KEY'],
    ['HEARSAY_KEYRING', key, 'HEARSAY_KEY'],
    ['HEARSAY_ENCRYPTION_KEY', key, 'HEARSAY_KEY'],
    ['HEARSEY_KEY', key, 'HEARSAY_KEY'],
    ['HEARSAY_KEY_FILE', '/run/secrets/key', 'HEARSAY_KEYRING_FILE'],
    ['HEARSAY_ALLOWED_NETWORKS', '10.0.0.0/8', 'HEARSAY_ALLOW'],
    ['HEARSAY_TOKEN_FILE', '/run/secrets/token', 'HEARSAY_HTTP_TOKEN_FILE'],
  ])(
    'such as %s was meant to restrict access, so the agent does not start',
    async (name, value, meant) => {
      const { exit, err } = await check({ [name]: value })
      expect([exit, err]).toEqual([2, expect.stringContaining(`did you mean ${meant}?`)])
      expect(err).not.toContain(key)
    },
  )

  test('is only reported if another setting restricts access', async () => {
    const { exit, remarks } = await check({ HEARSAY_KEY: key, HEARSAY_KEY_OLD: key })
    expect([exit, remarks]).toEqual([0, [expect.stringContaining('HEARSAY_KEY_OLD')]])
  })

  test('is ignored if Kubernetes or Docker created it for a service called hearsay', async () => {
    const env = {
      HEARSAY_SERVICE_HOST: '10.0.0.1',
      HEARSAY_SERVICE_PORT: '7946',
      HEARSAY_SERVICE_PORT_GOSSIP: '7946',
      HEARSAY_PORT: 'tcp://10.0.0.1:7946',
      HEARSAY_PORT_7946_TCP: 'tcp://10.0.0.1:7946',
      HEARSAY_PORT_7946_TCP_PROTO: 'tcp',
      HEARSAY_PORT_7946_TCP_PORT: '7946',
      HEARSAY_PORT_7946_UDP_ADDR: '10.0.0.1',
      HEARSAY_KEYS_SERVICE_HOST: '10.0.0.2',
      HEARSAY_KEYS_PORT: 'tcp://10.0.0.2:80',
      HEARSAY_HTTP_PORT: 'tcp://10.0.0.3:7980',
      HEARSAY_ENV_SECRET: 'x',
      HEARSAY_NAME: '/web/hearsay',
    }
    expect(await check(env)).toMatchObject({ exit: 0, remarks: [], values: [] })
  })
})

test('a command reports a mistyped name of the variable for the address', async () => {
  await using agent = await startAgent()
  const slipped = await agent.ask('members', { env: { HEARSAY_ADDRESS: '10.0.0.4' } })
  expect(slipped).toMatchObject({ exit: 0, err: expect.stringContaining('mean HEARSAY_ADDR?') })
  const other = await agent.ask('members', { env: { HEARSAY_LABLE: 'x' } })
  expect(other.err).not.toContain('LABLE')
})

test.each([
  ['--strict=false', '--strict takes no value; use --no-strict to switch it off'],
  ['\u2014label', 'type --label'],
  ['--label="shop"', 'got "\\"shop\\""'],
])('the error for the flag %s has a hint', async (flag, said) => {
  const { exit, err } = await check({}, [flag])
  expect([exit, err]).toEqual([2, expect.stringContaining(said)])
})
