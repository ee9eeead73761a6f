// The start and the end of the complete service. `npm run verify soak -- --operations all` runs it in pods.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { stateIn } from '../systems.ts'
import { Postgres } from './postgres/server.ts'
import { Copy } from './support/copy.ts'

const copy = new Copy('service')
const [KEY = '', OTHER_KEY = ''] = [0, 1].map(() => randomBytes(32).toString('base64'))
const start = (env: Record<string, string> = {}) =>
  copy.start('node main.mjs', { HEARSAY_KEY: KEY, PORT: '3001', ...env })

test('it starts by the commands of its page', async () => {
  await using service = copy.start(copy.steps[0])
  await service.prints(/serves port 3000/)
  await copy.ask('curl localhost:3000/sale   # sale: false')
})

test('the files that its Dockerfile copies are enough to install and load it', async () => {
  const steps = [...copy.read('Dockerfile').matchAll(/^(COPY|RUN) (.*)$/gm)].map(
    ([, kind, rest]) =>
      kind === 'RUN' ? rest : `(cd ../hearsay-service && cp ${rest?.replace(/\.\/$/, '../image')})`,
  )
  await copy.run(['mkdir ../image', 'cd ../image', ...steps, 'node service.mjs'].join('\n'))
})

test('processes that encrypt with different keys of one secret are one cluster', async () => {
  await using first = start({ HEARSAY_KEY: `${KEY}\r\n${OTHER_KEY}\n` })
  await first.prints(/serves/)
  await fetch('http://localhost:3001/sale', { method: 'PUT' })
  await using second = start({ HEARSAY_KEY: `${OTHER_KEY}, ${KEY}`, PORT: '3002' })
  await second.prints(/serves/)
  expect(await (await fetch('http://localhost:3002/sale')).text()).toBe('sale: true\n')
})

test('with a database, the flag outlasts a kill of all processes and their folders', async () => {
  await using database = new Postgres()
  await database.create()
  const startAnew = (folder: string) =>
    start({
      ...database.env,
      DATABASE_URL: 'postgres:///postgres',
      ...stateIn(join(copy.folder, folder)),
    })
  await using first = startAnew('first')
  await first.prints(/serves/)
  await fetch('http://localhost:3001/sale', { method: 'PUT' })
  first.signal('SIGKILL')
  await first.status()
  await using second = startAnew('second')
  await second.prints(/serves/)
  expect(await (await fetch('http://localhost:3001/sale')).text()).toBe('sale: true\n')
  second.signal('SIGTERM')
  expect(await second.status()).toBe(0)
})

test('it does not start without a key', async () => {
  await using service = start({ HEARSAY_KEY: '' })
  expect(await service.status()).toBe(1)
  expect(service.output).toContain('HEARSAY_CONFIG')
})

test('probes are open, and the data of the dashboard need the token', async () => {
  const token = randomBytes(32).toString('hex')
  await using service = start({ HEARSAY_TOKEN: token, METRICS_PORT: '9464' })
  await service.prints(/serves/)
  const statusOf = async (path: string, headers = {}) =>
    (await fetch(`http://localhost:3001/${path}`, { headers })).status
  for (const path of ['livez', 'readyz', 'hearsay/']) expect(await statusOf(path), path).toBe(200)
  expect(await statusOf('metrics')).toBe(404)
  expect(await (await fetch('http://localhost:9464/metrics')).text()).toContain('hearsay_members')
  expect(await statusOf('hearsay/v1/members')).toBe(401)
  expect(await statusOf('hearsay/v1/members', { authorization: `Bearer ${token}` })).toBe(200)
})

test('a signal during the migration lets it finish', async () => {
  await using service = start()
  await service.prints(/migration begins/)
  service.signal('SIGTERM')
  expect(await service.status()).toBe(0)
  expect(service.output).toContain('migration is done')
})

test('it exits although a client never finishes its request', async () => {
  await using service = start()
  await service.prints(/serves/)
  const client = connect(3001, 'localhost').on('error', () => {})
  await once(client, 'connect')
  client.write('GET /sale HTTP/1.1\r\n')
  await fetch('http://localhost:3001/livez')
  service.signal('SIGTERM')
  expect(await service.status()).toBe(0)
})
