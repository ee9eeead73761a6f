// A PostgreSQL server of Debian in a temporary folder. It listens on a socket in that folder, and on its host if it has one.

import { execFile } from 'node:child_process'
import { appendFileSync, chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Host } from './hosts.ts'

const VERSIONS = '/usr/lib/postgresql'
/** PostgreSQL refuses to run as root. */
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined

export class Postgres implements AsyncDisposable {
  readonly #programs = findPrograms()
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-postgres-'))
  /** The variables by which `psql` and `pg` find this server. */
  readonly env = { PGHOST: this.#folder, PGPORT: '5432', PGUSER: 'shop', PGDATABASE: 'postgres' }
  readonly #host: Host | undefined
  #isRunning = false

  constructor(host?: Host) {
    this.#host = host
  }

  async create(): Promise<void> {
    if (NOBODY) chownSync(this.#folder, NOBODY.uid, NOBODY.gid)
    await this.#run('initdb', '--username=shop', '--auth=trust', '--no-sync', '--locale=C')
    const rules = 'host all all samenet trust\nhost replication all samenet trust\n'
    appendFileSync(join(this.#folder, 'data', 'pg_hba.conf'), rules)
    await this.start()
  }

  /** Starts as a streaming replica of the server on that host. */
  async follow({ address }: Host): Promise<void> {
    if (NOBODY) chownSync(this.#folder, NOBODY.uid, NOBODY.gid)
    const flags = ['--pgdata=data', '--write-recovery-conf', '--checkpoint=fast', '--no-sync']
    await this.#run('pg_basebackup', `--host=${address}`, ...flags)
    await this.start()
  }

  async promote(): Promise<void> {
    await this.#run('pg_ctl', 'promote', '--wait', '--timeout=240')
  }

  async start(): Promise<void> {
    const options = `-c listen_addresses=${this.#host?.address ?? ''} -k ${this.#folder}`
    await this.#run('pg_ctl', 'start', '--wait', '--timeout=240', '--log=log', '-o', options)
    this.#isRunning = true
  }

  /** Ends without a checkpoint, so the next start recovers as after a crash. */
  async crash(): Promise<void> {
    await this.#run('pg_ctl', 'stop', '--mode=immediate')
    this.#isRunning = false
  }

  /** Resolves with the rows, each as one text with `|` between its columns. */
  async query(sql: string, database = this.env.PGDATABASE): Promise<string[]> {
    const flags = ['--no-psqlrc', '--quiet', '--tuples-only', '--no-align', '--dbname', database]
    return (await this.#run('psql', ...flags, '--command', sql)).split('\n').filter(Boolean)
  }

  async #run(program: string, ...words: string[]): Promise<string> {
    const env = { PGDATA: join(this.#folder, 'data'), ...this.env }
    // Only root can enter a host.
    const enter =
      this.#host && `${this.#host.enter} --setuid ${NOBODY?.uid} --setgid ${NOBODY?.gid}`
    const [file = '', ...rest] = [
      ...(enter?.split(' ') ?? []),
      join(this.#programs, program),
      ...words,
    ]
    const options = { cwd: this.#folder, env, ...(enter ? {} : NOBODY) }
    return (await promisify(execFile)(file, rest, options)).stdout
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isRunning) await this.crash()
    rmSync(this.#folder, { recursive: true })
  }
}

function findPrograms(): string {
  const versions = existsSync(VERSIONS) ? readdirSync(VERSIONS) : []
  const folders = versions.map((version) => join(VERSIONS, version, 'bin'))
  const found = [...folders, ...(process.env.PATH?.split(':') ?? [])].find((folder) =>
    existsSync(join(folder, 'initdb')),
  )
  if (found === undefined)
    throw new Error(
      `initdb is neither in ${VERSIONS} nor on the PATH; install it with: apt-get install postgresql`,
    )
  return found
}
