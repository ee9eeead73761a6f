// One process of the guide's document service. It reads commands from its input, one a line.

import { createInterface } from 'node:readline'
import { createNode } from 'hearsay'
import pg from 'pg'
import { serveDocuments } from './serve-documents.mjs'

const node = await createNode({
  name: process.env.NAME,
  label: 'documents',
  bind: 'localhost',
  join: 'localhost',
})
const pool = new pg.Pool()
let pausesAt

/** Freezes this process just before it saves a line. */
function query(sql, values) {
  if (pausesAt !== undefined && values[2]?.at(-1) === pausesAt) process.kill(process.pid, 'SIGSTOP')
  return pool.query(sql, values)
}

async function edit(id, line) {
  const asking = node.request({ key: id }, 'edit', { id, line }, { timeoutMs: 100_000 })
  console.log(
    await asking.then(
      () => `confirmed ${line}`,
      (error) => `failed ${line}: ${error}`,
    ),
  )
}

const commands = {
  edit,
  own(id, line) {
    pausesAt = line
    const isOwn = (at) => node.owner(`${id}${at}`, { handler: 'edit' }) === node.name
    console.log(`owns ${id}${Array.from({ length: 100 }, (_, at) => at).find(isOwn)}`)
  },
}

node.on('member-failed', ({ member }) => console.log(`${member.name} has failed`))
serveDocuments(node, { query })
await node.ready({ atLeast: Number(process.env.AT_LEAST), timeoutMs: 100_000 })
console.log('serves')
createInterface({ input: process.stdin }).on('line', (text) => {
  const [name, ...words] = text.split(' ')
  void commands[name](...words)
})
