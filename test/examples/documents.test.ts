// PostgreSQL judges the guide's document service, which runs in three processes, when an owner outlasts its lease.
// defaults.test.ts takes it through the other faults.

import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { page } from '../docs/pages.ts'
import { Postgres } from './postgres/server.ts'
import { Copy } from './support/copy.ts'
import type { Example } from './support/example.ts'

const recipe = (language: string) =>
  page('docs/guide/sharding.md').blocks.find((block) => block.language === language)?.code ?? ''

const OUTCOME = /^(confirmed|failed) /

const copy = new Copy('service')
let db: Postgres
let pods: Example[]

beforeAll(async () => {
  await copy.run('npm install pg@8.23.1')
  cpSync(new URL('postgres/documents.mjs', import.meta.url), join(copy.folder, 'documents.mjs'))
  writeFileSync(
    join(copy.folder, 'serve-documents.mjs'),
    `${recipe('js')}export { serveDocuments }`,
  )
})

beforeEach(async () => {
  db = new Postgres()
  pods = []
  await db.create()
  await db.query(recipe('sql'))
  await Promise.all([start(), start(), start()])
})

afterEach(async () => {
  for (const pod of pods) pod.signal('SIGKILL')
  await Promise.all(pods.map((pod) => pod.status()))
  await db[Symbol.asyncDispose]()
})

async function start(): Promise<Example> {
  const env = { NAME: `pod${pods.length}`, AT_LEAST: '3', ...db.env }
  const pod = copy.start('node documents.mjs', env)
  pods.push(pod)
  await pod.prints(/^serves/)
  return pod
}

const saved = () => db.query('SELECT unnest(lines) FROM documents')

test('an owner that is paused beyond its lease overwrites nothing, and the document keeps all confirmed edits', async () => {
  const [owner, other] = pods as [Example, Example]
  owner.type('own plan late')
  const [id] = await owner.prints(/^owns (.*)/)
  const edit = async (pod: Example, line: string) => {
    const earlier = await pod.prints(OUTCOME, 0)
    pod.type(`edit ${id} ${line}`)
    return (await pod.prints(OUTCOME, earlier.length + 1)).slice(-1)
  }
  expect(await edit(owner, 'first')).toEqual(['confirmed'])
  const late = edit(owner, 'late')
  await other.prints(/^pod0 has failed/)
  expect(await edit(other, 'second')).toEqual(['confirmed'])
  owner.signal('SIGCONT')
  expect(await late).toEqual(['failed'])
  expect(owner.output).toContain('another owner has begun')
  expect(await edit(owner, 'third')).toEqual(['confirmed'])
  expect(await saved()).toEqual(['first', 'second', 'third'])
})
