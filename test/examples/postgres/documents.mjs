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
let isTyping = false
let typists = []

/** Freezes this process just before it saves a line. */
function query(sql, values) {
  if (pausesAt !== undefined && values[2]?.at(-1) === pausesAt) process.kill(process.pid, 'SIGSTOP')
  return pool.query(sql, values)
}

async function edit(id, line, timeoutMs) {
  const asking = node.request({ key: id }, 'edit', { id, line }, { timeoutMs })
  console.log(
    await asking.then(
      () => `confirmed ${line}`,
      (error) => `failed ${line}: ${error}`,
    ),
  )
}

async function type(typist) {
  for (let at = 0; isTyping; at++) {
    await edit(`document ${at % 4}`, `${node.name}-${typist}-${at}`)
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

const commands = {
  edit: (id, line) => edit(id, line, 100_000),
  type() {
    isTyping = true
    typists = [0, 1].map(type)
  },
  own(id, line) {
    pausesAt = line
    const isOwn = (at) => node.owner(`${id}${at}`, { handler: 'edit' }) === node.name
    console.log(`owns ${id}${Array.from({ length: 100 }, (_, at) => at).find(isOwn)}`)
  },
  async leave() {
    isTyping = false
    await Promise.all(typists)
    await node.leave()
    await pool.end()
    process.stdin.destroy()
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
