// Tests how names are resolved: by the hosts file, the name servers and the resolver of the system.

import { expect, test, vi } from 'vitest'
import { Dns } from '../../src/node/dns.ts'
import { systemNames } from '../../src/node/names.ts'
import { completeNames, hostsAddresses, searchRules } from '../../src/node/resolver-files.ts'
import { Semaphore } from '../../src/node/semaphore.ts'
import { startNameServer } from '../../verify/support/name-server.ts'

const POD = 'search ns.svc.cluster.local svc.cluster.local\nnameserver 10.0.0.10\noptions ndots:5'

test('a short name is completed with the search domains, as in libc', () => {
  const pod = searchRules(POD, 'pod')
  expect(completeNames('_gossip._udp.api', pod)).toEqual([
    '_gossip._udp.api.ns.svc.cluster.local',
    '_gossip._udp.api.svc.cluster.local',
    '_gossip._udp.api',
  ])
  expect(completeNames('api.', pod)).toEqual(['api'])
  const plain = searchRules('search shop.test # ours\n; search other.test', 'pod')
  expect(completeNames('db.eu', plain)).toEqual(['db.eu', 'db.eu.shop.test'])
  expect(completeNames('db', plain)).toEqual(['db.shop.test', 'db'])
  expect(completeNames('db', searchRules('', 'pod.rack.test'))).toEqual(['db.rack.test', 'db'])
  expect(completeNames('db', searchRules('search .', 'pod.rack.test'))).toEqual(['db'])
})

test('the hosts file gives every address of a name, in any case', () => {
  const hosts = '127.0.0.1 localhost\n10.0.0.1\tdb.shop  DB # 10.0.0.9 db\nfd00::1 db\n#10.0.0.2 db'
  expect(hostsAddresses(hosts, 'Db')).toEqual(['10.0.0.1', 'fd00::1'])
  expect(hostsAddresses(hosts, 'db.shop.')).toEqual(['10.0.0.1'])
  expect(hostsAddresses(hosts, 'shop')).toEqual([])
})

test('the next name server is asked if the first does not answer', async () => {
  await using dead = await startNameServer({ 'a.test': 'silent' })
  await using good = await startNameServer({ 'a.test': { a: ['10.0.0.1'], aaaa: ['fd00::1'] } })
  const dns = new Dns({ servers: () => [dead.place, good.place], resolvConf: () => '', tryMs: 20 })
  expect(await dns.addresses('a.test')).toEqual(['10.0.0.1', 'fd00::1'])
  expect(dead.asked).toContain('a.test')
})

test('service records are found with the search domains', async () => {
  const srv = [{ port: 7000, name: 'pod-1.test' }]
  await using server = await startNameServer({ '_gossip._udp.api.ns.svc.cluster.local': { srv } })
  const dns = new Dns({ servers: () => [server.place], resolvConf: () => POD })
  expect(await dns.services('_gossip._udp.api')).toMatchObject(srv)
})

test('a failing search domain counts only for a name that needs it', async () => {
  await using server = await startNameServer({ 'a.test.corp': 'servfail', 'a.corp': 'servfail' })
  const dns = new Dns({ servers: () => [server.place], resolvConf: () => 'search corp' })
  await expect(dns.addresses('a.test')).rejects.toMatchObject({ code: 'ENOTFOUND' })
  await expect(dns.addresses('a')).rejects.toMatchObject({ code: 'ESERVFAIL' })
})

test('the resolver is replaced after an empty answer, which it may have cached', async () => {
  await using server = await startNameServer({ 'a.test': {} })
  const servers = vi.fn(() => [server.place])
  const dns = new Dns({ servers, resolvConf: () => 'search .' })
  await expect(dns.services('a.test')).rejects.toMatchObject({ code: 'ENODATA' })
  server.entries.set('a.test', { srv: [{ port: 1, name: 'b.test' }] })
  for (const _ of [1, 2]) expect(await dns.services('a.test')).toHaveLength(1)
  expect(servers).toHaveBeenCalledTimes(2)
})

test('a slow answer about IPv6 does not delay the IPv4 addresses', async () => {
  await using server = await startNameServer({ 'a.test': { a: ['10.0.0.1'], aaaa: 'silent' } })
  const dns = new Dns({ servers: () => [server.place], resolvConf: () => '' })
  expect(await dns.addresses('a.test')).toEqual(['10.0.0.1'])
})

test('a change of the name servers is detected', async () => {
  await using old = await startNameServer({ 'a.test': 'servfail' })
  await using fresh = await startNameServer({ 'a.test': { a: ['10.0.0.1'] } })
  let place = old.place
  const dns = new Dns({ servers: () => [place], resolvConf: () => `nameserver ${place}` })
  await expect(dns.addresses('a.test')).rejects.toMatchObject({ code: 'ESERVFAIL' })
  place = fresh.place
  expect(await dns.addresses('a.test')).toEqual(['10.0.0.1'])
})

test('an error has the server, its answer and the next step', async () => {
  await using server = await startNameServer({ 'b.test': {}, 'c.test': 'servfail' })
  const dns = new Dns({ servers: () => [server.place], resolvConf: () => 'search shop.test' })
  const reason = async (name: string) =>
    await dns.addresses(name).catch((error: Error) => error.message.replace(server.place, 'S'))
  expect(await reason('a.test')).toBe(
    'the name server S has no such name (NXDOMAIN); correct it, or add it to the DNS',
  )
  expect(await reason('b.test')).toContain('but no address for it')
  expect(await reason('c.test')).toContain('cannot answer now (SERVFAIL)')
})

test('the hosts file takes precedence over name servers', async () => {
  const names = systemNames({
    hosts: () => '10.0.0.1 a.test',
    system: () => Promise.reject(new Error('asked the system')),
    servers: () => ['127.0.0.1:1'],
  })
  expect(await names.lookup('a.test')).toEqual(['10.0.0.1'])
})

test('names that block the system resolver do not delay other names', async () => {
  await using server = await startNameServer({ 'a.test': { a: ['10.0.0.1'] } })
  const asked: string[] = []
  const names = systemNames({
    hosts: () => '',
    resolvConf: () => '',
    servers: () => [server.place],
    systemTimeoutMs: 1,
    system: (name) => {
      asked.push(name)
      return new Promise(() => {})
    },
  })
  server.entries.set('old.test', 'silent')
  void names.lookup('old.test').catch(() => {})
  expect(await names.lookup('a.test')).toEqual(['10.0.0.1'])
  await expect(names.lookup('gone.test')).rejects.toMatchObject({ code: 'ENOTFOUND' })
  expect(asked).toEqual(['old.test'])
  names.cancel?.()
})

test('names that only the system can resolve are found', async () => {
  await using server = await startNameServer({})
  const names = systemNames({
    hosts: () => '',
    resolvConf: () => '',
    servers: () => [server.place],
    system: async () => ['10.0.0.7'],
  })
  expect(await names.lookup('printer.local')).toEqual(['10.0.0.7'])
  expect(await names.addresses('printer.local')).toEqual(['10.0.0.7'])
})

test('a limited number of jobs runs at the same time, and all complete', async () => {
  const semaphore = new Semaphore(2)
  const ends: (() => void)[] = []
  const begun: number[] = []
  const jobs = [1, 2, 3, 4].map((job) =>
    semaphore.run(async () => {
      begun.push(job)
      await new Promise<void>((resolve) => ends.push(resolve))
      if (job === 1) throw new Error('failed')
    }),
  )
  const all = Promise.allSettled(jobs)
  expect(begun).toEqual([1, 2])
  for (const count of [3, 4, 4, 4]) {
    ends.shift()?.()
    await new Promise((resolve) => setImmediate(resolve))
    expect(begun).toHaveLength(count)
  }
  expect((await all).map(({ status }) => status)).toEqual([
    'rejected',
    ...Array(3).fill('fulfilled'),
  ])
})
