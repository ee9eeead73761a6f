// Takes the place of the service's jobs.mjs, with node-pg-migrate and rows in PostgreSQL.
// Work waits at a gate of the database while the test keeps that closed.

import { runner } from 'node-pg-migrate'
import pg from 'pg'
import { changeCart } from './cart.mjs'

const { PGAPPNAME: pod, RELEASE } = process.env
const db = new pg.Pool()
db.on('error', (error) => console.log(`an idle connection broke: ${error.message}`))

export async function migrate() {
  await db.query('INSERT INTO migration_runs (pod) VALUES ($1)', [pod])
  await runner({
    databaseUrl: {},
    dir: `release-${RELEASE}`,
    direction: 'up',
    migrationsTable: 'pgmigrations',
    singleTransaction: true,
    noLock: true, // the tool's own lock would hide a fault of hearsay's
  })
  await db.query('UPDATE migration_runs SET ended = now() WHERE pod = $1', [pod])
}

/** Is not idempotent, so that a second run shows as a second row. */
export async function makeReport({ date }) {
  await db.query('INSERT INTO report_runs VALUES ($1, $2)', [date, pod])
  await db.query("SELECT pass_gate('report')")
  await db.query('INSERT INTO reports VALUES ($1, $2)', [date, pod])
}

/** Handles `POST /cart`. The header `pause` stops this process at that step. */
export const addToCart =
  (node) =>
  async ({ headers }, response) => {
    const pauseAt = (step) => {
      if (headers.pause !== step) return
      console.log(`pauses ${step}`)
      process.kill(process.pid, 'SIGSTOP')
    }
    const query = (sql, values) => {
      pauseAt(sql.startsWith('UPDATE') ? 'before the write' : 'before the read')
      return db.query(headers.unfenced ? sql.replace('fence = $3', '$3::bigint >= 0') : sql, values)
    }
    try {
      await changeCart(node, { query }, 'ann', async (items) => {
        await db.query('SELECT pg_sleep(0.05), pass_gate($1)', [headers.item])
        return [...items, headers.item]
      })
      response.end('added')
    } catch (error) {
      response.end(`${error.reason ?? error.message}`)
    }
  }
