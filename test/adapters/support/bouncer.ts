// PgBouncer in transaction mode, with two connections to a server.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Postgres } from '../../examples/postgres/server.ts'
import { Program } from '../../interop/support/program.ts'
import { until } from '../../interop/support/waiting.ts'

const START_MS = 90_000

/** Listens on port 6432 of this host. Resolves with the function that stops it. */
export async function startBouncer(server: Postgres, host: string): Promise<() => Promise<void>> {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-bouncer-'))
  const settings = `[databases]\n* = host=${server.env.PGHOST} user=shop\n[pgbouncer]\nlisten_addr = ${host}
unix_socket_dir =\nauth_type = any\npool_mode = transaction\ndefault_pool_size = 2\nserver_login_retry = 1\nquery_wait_timeout = 3\n`
  writeFileSync(join(folder, 'pgbouncer.ini'), settings)
  // PgBouncer refuses to run as root.
  const user = process.getuid?.() === 0 ? ['--user', 'nobody'] : []
  process.env.PATH += ':/usr/sbin'
  const bouncer = new Program('pgbouncer', 'pgbouncer', [...user, join(folder, 'pgbouncer.ini')])
  await until(
    'PgBouncer runs (apt-get install pgbouncer)',
    () => bouncer.grep(/process up/).length > 0,
    START_MS,
  )
  return async () => {
    await bouncer.stop()
    rmSync(folder, { recursive: true })
  }
}
