// A member with a store in PostgreSQL: node stored.mjs OPTIONS. It prints what it has found, and then each change that has resolved.
// With `dist`, it runs another release.

import { pathToFileURL } from 'node:url'
import pg from 'pg'

const {
  database,
  dist,
  durability,
  writes,
  claims = true,
  claimed = [],
  ...options
} = JSON.parse(process.argv[2])
const load = (name, file) => import(dist ? pathToFileURL(`${dist}/${file}`) : name)
const { createNode } = await load('hearsay', 'index.js')
const { postgresStore } = await load('hearsay/postgres', 'adapters/postgres.js')
const pool = new pg.Pool(database)
const node = await createNode({ ...options, state: { store: postgresStore(pool), durability } })
const orders = node.state.map('orders')
const DAY = { ttlMs: 86_400_000 }

const free = []
for (const key of claimed) if (await node.claim(key, DAY)) free.push(key)
console.log(`found ${JSON.stringify({ keys: orders.keys(), free })}`)

let isLeaving = !writes
process.on('SIGTERM', () => (isLeaving = true))
for (let turn = 0; !isLeaving; turn++) {
  const key = `${node.name}'; ${turn}`
  try {
    await orders.set(key, turn)
    if (turn % 3 === 0) await orders.delete(key)
    console.log(`${turn % 3 === 0 ? 'deleted' : 'set'} ${key}`)
    if (claims && turn % 5 === 0 && (await node.claim(key, DAY))) console.log(`claimed ${key}`)
  } catch (error) {
    console.log(`failed ${error.code}`)
  }
  await new Promise((resolve) => setTimeout(resolve, 20))
}
await node.leave()
await pool.end()
