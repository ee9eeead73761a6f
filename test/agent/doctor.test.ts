// Tests doctor's findings for given facts.

import { describe, expect, test } from 'vitest'
import { isHealthy, worstFirst } from '../../src/agent/doctor/findings.ts'
import { interfaces, receiveBuffers, runtime } from '../../src/agent/doctor/host-checks.ts'
import { type AgentFacts, checkFacts } from '../../src/agent/doctor/member-checks.ts'
import { hearsayVersion, metaOfTags } from '../../src/core/contract/meta.ts'
import type { Member } from '../../src/host/api/event-api.ts'
import { FakeWorld } from './support/fake-world.ts'

const world = new FakeWorld()
await world.createNode({ name: 'ann' })
await world.createNode({ name: 'bob' })
await world.createNode({ name: 'cat' })

const member = (name: string, changes: Partial<Member> = {}): Member => ({
  ...world.member(name, 'ann'),
  ...changes,
})
const trio = [member('ann'), member('bob'), member('cat')]

function facts(changes: Partial<AgentFacts> = {}): AgentFacts {
  return {
    self: member('ann'),
    members: trio,
    metrics: {},
    waitingFor: [],
    lag: { p99Ms: 1, maxMs: 5 },
    isEncrypted: true,
    isExposed: true,
    label: 'shop',
    ...changes,
  }
}

const bad = (changes: Partial<AgentFacts>) =>
  checkFacts(facts(changes))
    .filter((one) => one.severity !== 'ok')
    .map((one) => `${one.severity} ${one.check}`)

test('a healthy cluster has only findings of severity ok', () => {
  expect(bad({})).toEqual([])
  const metrics = { state_clock_ahead_ms: 4999, state_keys: 79_999, state_bytes: 50_000_000 }
  expect(bad({ metrics })).toEqual([])
})

describe('doctor finds', () => {
  test.each<[string, Partial<AgentFacts>]>([
    ['error advertise', { self: member('ann', { host: '0.0.0.0' }) }],
    [
      'error advertise',
      { members: [member('ann'), member('bob', { host: '10.0.0.2' }), member('cat')] },
    ],
    ['warning advertise', { self: member('ann', { host: '172.17.0.1' }) }],
    ['note family', { members: [member('ann'), member('bob', { host: '::1' }), member('cat')] }],
    ['note label', { label: '', isEncrypted: false }],
    ['warning key-use', { metrics: { sealed_messages_cluster: 2 ** 31 } }],
    ['note size', { members: trio.slice(0, 2) }],
    ['note size', { members: trio.slice(0, 1) }],
    ['warning members', { members: [...trio, member('bob', { name: 'dan', status: 'failed' })] }],
    ['warning health', { metrics: { hearsay_health_score: 2 } }],
    ['error clock', { metrics: { state_unheard_by: 2 } }],
    ['warning clock', { metrics: { hearsay_state_clock_ahead_ms: 5000 } }],
    ['warning waiting', { waitingFor: ['dan', 'zoe'], metrics: { state_gone: 3 } }],
    ['note waiting', { waitingFor: ['zoe'], metrics: { state_gone: 1 } }],
    ['note room', { metrics: { state_keys: 80_000 } }],
    ['note room', { metrics: { state_bytes: 60_000_000, state_keys: 10 } }],
    ['warning loop', { lag: { p99Ms: 250, maxMs: 900 } }],
    ['warning tags', { self: member('ann', { meta: new Uint8Array(500) }) }],
    [
      'note version',
      { members: [...trio.slice(1), member('ann', { versions: [1, 5, 1, 0, 0, 0] })] },
    ],
  ])('%s', (found, changes) => {
    expect(bad(changes)).toContain(found)
  })

  test('a name that sorts before an Alertmanager gives a warning, one that sorts after it does not', () => {
    const manager = member('bob', { name: '01J8Z3K4M5N6P7Q8R9S0T1V2W3', address: '10.0.0.9:9094' })
    const named = (name: string) => ({ self: member('ann', { name }), members: [...trio, manager] })
    expect(bad(named('0-first'))).toContain('warning alertmanager')
    expect(bad(named('z-hearsay'))).not.toContain('warning alertmanager')
  })
})

test('gossip that stays on this machine needs neither key nor label', () => {
  expect(bad({ isExposed: false, isEncrypted: false, label: '' })).toEqual([])
})

test('the worst finding comes first, and a note does not count as a problem', () => {
  const findings = checkFacts(
    facts({
      isEncrypted: false,
      label: '',
      metrics: { health_score: 4 },
      self: member('ann', { host: '::' }),
    }),
  )
  expect(
    worstFirst(findings)
      .map((one) => one.severity)
      .slice(0, 3),
  ).toEqual(['error', 'warning', 'note'])
  expect(isHealthy(findings)).toBe(false)
  expect(isHealthy(checkFacts(facts({ label: '', isEncrypted: false })))).toBe(true)
})

test('the number of full receive buffers comes from the kernel', () => {
  const snmp = (dropped: number) =>
    `Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors\nUdp: 9 0 1 9 ${dropped}\n`
  expect(receiveBuffers('linux', snmp(7), '212992')[0]).toMatchObject({
    severity: 'note',
    message: expect.stringContaining('7 UDP datagrams'),
    fix: expect.stringContaining('sysctl'),
  })
  expect(receiveBuffers('linux', snmp(0), '212992')[0]?.severity).toBe('ok')
  expect(receiveBuffers('darwin', '', '')).toEqual([])
})

test('the finding about the advertised address has the reason for its choice', () => {
  const addressReason = 'eth0, the interface of the default route; also there: docker0 172.17.0.1'
  const found = checkFacts(facts({ addressReason })).find((one) => one.check === 'advertise')
  expect(found?.message).toContain(`(${addressReason})`)
})

test('addresses of real interfaces count as reachable, those of bridges and tunnels do not', () => {
  const on = (...rows: readonly string[]) => {
    const { severity, message } = interfaces(
      rows.map((row) => {
        const [name = '', address = ''] = row.split(' ')
        return { name, address, internal: name === 'lo' }
      }),
    )
    return `${severity}: ${message}`
  }
  expect(on('docker0 172.17.0.1', 'eth0 2001:db8::1')).toBe('ok: 2001:db8::1 on eth0')
  expect(on('docker0 172.17.0.1')).toBe(
    'warning: this host has only addresses of bridges and tunnels: 172.17.0.1 on docker0',
  )
  expect(on('lo 127.0.0.1', 'eth0 fe80::1')).toBe('note: this host has only loopback addresses')
})

test('an old Node is an error', () => {
  expect(runtime({ node: '24.11.0' }).severity).toBe('error')
  expect(runtime({ node: '26.0.0' }).severity).toBe('ok')
})

test('a member whose full tags shorten its version is not called outdated', () => {
  const running = (name: string, tag: string) =>
    member(name, { meta: metaOfTags(new Map([['a', tag]])) as Uint8Array })
  const self = running('ann', '')
  const beside = (bob: Member) => checkFacts(facts({ self, members: [self, bob] }))
  const full = running('bob', 'x'.repeat(497))
  expect(hearsayVersion(full.meta)).toBe(9)
  expect(beside(full)).toEqual(beside(running('bob', '')))
})
