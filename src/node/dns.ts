// Asks the name servers of this machine. It uses the sockets of c-ares instead of libuv's few
// threads, asks the next server within a second, and notices when the servers are replaced.

import { Resolver } from 'node:dns/promises'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { codeOf } from '../host/base/thrown.ts'
import { completeNames, searchRules } from './resolver-files.ts'
import { Semaphore } from './semaphore.ts'

/** Timeout of one server; c-ares checks its clock only at multiples, so it takes twice as long. */
const TRY_MS = 500
/** Rounds over the servers; each has twice the time of the one before. */
const TRIES = 4
/** Names resolved at a time: more than a list of seeds has; a service record may have as many. */
const NAMES_AT_ONCE = 256
/** How long addresses of one family wait for those of the other. */
const OTHER_FAMILY_MS = 200

const RESOLV_CONF = '/etc/resolv.conf'

export interface Service {
  readonly name: string
  readonly port: number
}

/** Why a name has no address, with the code of c-ares and the servers asked. */
export class DnsError extends Error {
  readonly code: string

  constructor(code: string, servers: readonly string[]) {
    const who = servers.length === 0 ? 'the name server' : `the name server ${servers.join(', ')}`
    super((TEXT_BY_CODE[code] ?? `WHO answers ${code}`).replace('WHO', who))
    this.code = code
  }
}

const TEXT_BY_CODE: Readonly<Record<string, string>> = {
  ENOTFOUND: 'WHO has no such name (NXDOMAIN); correct it, or add it to the DNS',
  ENODATA: 'WHO has the name, but no address for it; add a record to the DNS',
  ESERVFAIL: 'WHO cannot answer now (SERVFAIL); check its log',
  EREFUSED: 'WHO refuses to answer (REFUSED); allow queries from this machine',
  ECONNREFUSED: `WHO cannot be reached; see ${RESOLV_CONF} and the network`,
}

/** The parts of the machine that tests replace. */
export interface DnsOptions {
  readonly servers?: (() => readonly string[]) | undefined
  readonly resolvConf?: (() => string) | undefined
  readonly tryMs?: number | undefined
}

export class Dns {
  readonly #options: DnsOptions
  #resolver: Resolver | undefined
  #conf: string | undefined
  /** The resolver of each running search. */
  readonly #busy: Resolver[] = []
  readonly #semaphore = new Semaphore(NAMES_AT_ONCE)

  constructor(options: DnsOptions = {}) {
    this.#options = options
  }

  /** Returns the IPv4 and IPv6 addresses of a name; it tries the search domains as well. */
  async addresses(name: string): Promise<readonly string[]> {
    return await this.#semaphore.run(() => this.#search(name, bothFamilies))
  }

  /** Returns the SRV records of a name; it tries the search domains as well. */
  async services(name: string): Promise<readonly Service[]> {
    const ask = (resolver: Resolver, complete: string) => resolver.resolveSrv(complete)
    return await this.#semaphore.run(() => this.#search(name, ask))
  }

  /** Cancels all running queries, which would keep the process from exiting. */
  cancel(): void {
    for (const resolver of [this.#resolver, ...this.#busy]) resolver?.cancel()
  }

  async #search<T>(name: string, ask: Ask<T>): Promise<readonly T[]> {
    const conf = this.#readConf()
    const resolver = this.#freshResolver(conf)
    this.#busy.push(resolver)
    try {
      return await firstAnswer(resolver, completeNames(name, searchRules(conf, hostname())), ask)
    } catch (error) {
      // In some releases of Node.js, a resolver keeps an empty answer far beyond its TTL.
      if (this.#resolver === resolver) this.#resolver = undefined
      throw error
    } finally {
      this.#busy.splice(this.#busy.indexOf(resolver), 1)
    }
  }

  #readConf(): string {
    const { resolvConf = () => readText(RESOLV_CONF) } = this.#options
    return resolvConf()
  }

  /**
   * c-ares reads the machine's settings once, when a resolver is made. If there is no file that
   * shows a change of them (Windows), each name gets a new resolver.
   */
  #freshResolver(conf: string): Resolver {
    if (this.#resolver !== undefined && conf !== '' && conf === this.#conf) return this.#resolver
    const { servers, tryMs = TRY_MS } = this.#options
    this.#conf = conf
    this.#resolver = new Resolver({ timeout: tryMs, tries: TRIES })
    if (servers !== undefined) this.#resolver.setServers(servers())
    return this.#resolver
  }
}

type Ask<T> = (resolver: Resolver, complete: string) => Promise<readonly T[]>

/** Returns the first answer for one of the complete names; else throws the most useful error. */
async function firstAnswer<T>(
  resolver: Resolver,
  names: readonly string[],
  ask: Ask<T>,
): Promise<readonly T[]> {
  const codes: string[] = []
  for (const name of names) {
    try {
      const records = await ask(resolver, name)
      if (records.length > 0) return records
      codes.push('ENODATA')
    } catch (error) {
      codes.push(codeOf(error) || String(error))
    }
    // A server that did not answer for one domain will not answer for the next.
    if (codes.at(-1) === 'ETIMEOUT' || codes.at(-1) === 'ECANCELLED') break
  }
  // A name with enough dots is tried first as it is. A failing search domain then hides nothing.
  const isComplete = names.slice(1).every((name) => name.startsWith(`${names[0]}.`))
  throw new DnsError(mostUseful(isComplete ? codes.slice(0, 1) : codes), resolver.getServers())
}

/** Prefers the failure of a server, then a name without addresses, then an unknown name. */
function mostUseful(codes: readonly string[]): string {
  const failure = codes.find((code) => code !== 'ENOTFOUND' && code !== 'ENODATA')
  return failure ?? (codes.includes('ENODATA') ? 'ENODATA' : 'ENOTFOUND')
}

/** Waits only briefly for the second family, since some servers never answer for IPv6. */
async function bothFamilies(resolver: Resolver, name: string): Promise<readonly string[]> {
  const families = [resolver.resolve4(name), resolver.resolve6(name)]
  const all = Promise.allSettled(families)
  const first = await Promise.any(families).catch(() => undefined)
  if (first !== undefined)
    return await Promise.race([all.then(found), after(OTHER_FAMILY_MS, first)])
  const codes = (await all).map((one) =>
    one.status === 'rejected' ? codeOf(one.reason) || String(one.reason) : '',
  )
  throw new DnsError(mostUseful(codes), [])
}

const found = (answers: readonly PromiseSettledResult<readonly string[]>[]) =>
  answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))

/** Resolves with the value after this time. The timer does not keep the process running. */
export function after<T>(ms: number, value: T): Promise<T> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms, value).unref()
  })
}

/** Reads a file as text; empty if there is none. */
export function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
