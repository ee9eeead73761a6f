// The store's own connection to PostgreSQL. It is opened as the application's pool opens one, but takes no place in that pool.
// It runs one statement at a time, and sets nothing in its session, which PgBouncer would pass on to other clients.
//
// PostgreSQL goes on with a statement whose client has gone, for example while it waits for a lock. So each statement
// begins with a comment that names its connection, and the next connection ends the one that was given up.

import { randomUUID } from 'node:crypto'
import { codeOf } from '../../host/base/thrown.ts'

/** The parts of a `Pool` of the package `pg` that open its connections. */
export interface PoolParts {
  readonly Client: new (settings: object) => Client
  readonly options: {
    readonly password?: unknown
    readonly idleTimeoutMillis?: number | null
    readonly onConnect?: (client: Client) => unknown
    readonly verify?: (client: Client, done: (error?: Error) => void) => void
  }
  emit(event: 'connect', client: Client): unknown
}

interface Client {
  binary?: boolean
  /** The native client has none. */
  readonly connection?: { readonly stream?: { destroy(): void } }
  connect(): Promise<unknown>
  query(statement: object): Promise<{ rows: Row[]; rowCount: number | null }>
  end(): Promise<void>
  on(event: 'error', listener: () => void): unknown
}

/** All columns come as text, whatever parsers the application has set. */
export type Row = Readonly<Record<string, string | null>>

/** Runs one statement in a transaction of its own. */
export type Query = (text: string, values?: unknown[]) => ReturnType<Client['query']>

interface Session {
  readonly client: Client
  readonly comment: string
  state: 'new' | 'open' | 'dropped'
  /** The server has not answered its last statement. */
  isRunning: boolean
}

const AS_TEXT = { getTypeParser: () => String }
const END_STATEMENTS = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE state = 'active' AND split_part(query, E'\\n', 1) = $1`
const END_MS = 2000
/** The codes of PostgreSQL, without the class 08, by which a pooler reports a broken connection. */
const FROM_SERVER = /^(?!08|E)\w{5}$/

export class Connection {
  readonly #pool: PoolParts
  #session: Session | undefined
  #last: Promise<unknown> = Promise.resolve()
  #idleTimer: NodeJS.Timeout | undefined
  /** The comment of a statement that may still run at the server. No other one begins before it has been ended. */
  #givenUp: string | undefined

  constructor(pool: PoolParts) {
    this.#pool = pool
  }

  /** Runs `work` after all earlier work. The signal ends it, also at the server. */
  use<T>(signal: AbortSignal | undefined, work: (query: Query) => Promise<T>): Promise<T> {
    return this.#inTurn(async () => {
      signal?.throwIfAborted()
      try {
        await this.#endGivenUp(signal)
        const session = this.#session ?? this.#newSession()
        return await this.#within(session, signal, async () => {
          if (session.state === 'new') await this.#open(session)
          return await work((text, values) => run(session, text, values))
        })
      } finally {
        if (signal?.aborted)
          void this.#inTurn(() => this.#endGivenUp(AbortSignal.timeout(END_MS))).catch(() => {})
      }
    })
  }

  async release(): Promise<void> {
    // Work that is given up adds a turn of its own.
    for (let last: unknown; last !== this.#last; await last) last = this.#last
    this.#drop(this.#session)
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(() => {
      clearTimeout(this.#idleTimer)
      return work()
    })
    this.#last = result.catch(() => {}).then(() => this.#planClose())
    return result
  }

  #planClose(): void {
    const { idleTimeoutMillis } = this.#pool.options
    if (idleTimeoutMillis && this.#session)
      this.#idleTimer = setTimeout(() => this.#drop(this.#session), idleTimeoutMillis).unref()
  }

  /** Any failure ends the session. After a failover, it may lead to a server that takes no more writes. */
  async #within<T>(session: Session, signal: AbortSignal | undefined, work: () => Promise<T>) {
    const aborted = Promise.withResolvers<never>()
    const onAbort = () => aborted.reject(signal?.reason)
    signal?.addEventListener('abort', onAbort)
    try {
      signal?.throwIfAborted()
      return await Promise.race([work(), aborted.promise])
    } catch (error) {
      if (session.isRunning) this.#givenUp = session.comment
      this.#drop(session)
      throw error
    } finally {
      signal?.removeEventListener('abort', onAbort)
    }
  }

  #newSession(): Session {
    const { Client, options } = this.#pool
    // The pool hides its password from copies. Its time limit for queries would leave them running.
    const client = new Client({ ...options, password: options.password, query_timeout: 0 })
    client.binary = false
    const comment = `/* hearsay ${randomUUID()} */`
    const session: Session = { client, comment, state: 'new', isRunning: false }
    client.on('error', () => this.#drop(session))
    return session
  }

  /** The hooks of the pool may choose the role, or the schema in which the former table lies. */
  async #open(session: Session): Promise<void> {
    const [{ client }, { onConnect, verify }] = [session, this.#pool.options]
    this.#session = session
    session.state = 'open'
    await client.connect()
    await onConnect?.(client)
    this.#pool.emit('connect', client)
    if (verify)
      await new Promise<void>((done, fail) => verify(client, (why) => (why ? fail(why) : done())))
  }

  /** Uses no hooks, since only the role that has logged in may end its statements. A server may forbid even that. */
  async #endGivenUp(signal: AbortSignal | undefined): Promise<void> {
    if (this.#givenUp === undefined) return
    const session = this.#newSession()
    await this.#within(session, signal, async () => {
      await session.client.connect()
      await session.client.query({ text: END_STATEMENTS, values: [this.#givenUp] }).catch(() => {})
    })
    this.#givenUp = undefined
    this.#drop(session)
  }

  /** Does not wait for the server, which may never answer. */
  #drop(session: Session | undefined): void {
    if (session === undefined || session.state === 'dropped') return
    session.state = 'dropped'
    if (this.#session === session) {
      this.#session = undefined
      clearTimeout(this.#idleTimer)
    }
    session.client.end().catch(() => {})
    session.client.connection?.stream?.destroy()
  }
}

async function run(session: Session, text: string, values: unknown[] = []) {
  session.isRunning = true
  const result = await session.client
    .query({ text: `${session.comment}\n${text}`, values, types: AS_TEXT })
    .catch((error) => {
      session.isRunning = !FROM_SERVER.test(codeOf(error))
      throw error
    })
  session.isRunning = false
  return result
}
