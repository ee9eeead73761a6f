// Resolves the names that this machine knows: those of its hosts file, of its name servers, and of
// the system's own resolver (mDNS, LDAP, WINS). That resolver blocks one of a few threads while a
// name server is silent. So it gets one name at a time, and the name servers are asked as well if
// it does not answer at once.

import type { LookupAddress } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { after, Dns, type DnsOptions, readText, type Service } from './dns.ts'
import { hostsAddresses } from './resolver-files.ts'
import { Semaphore } from './semaphore.ts'

/** The name service of the system; tests replace it. */
export interface NameService {
  readonly lookup: (name: string) => Promise<readonly string[]>
  readonly addresses: (name: string) => Promise<readonly string[]>
  readonly services: (name: string) => Promise<readonly Service[]>
  /** Cancels the running queries. */
  readonly cancel?: (() => void) | undefined
}

/** How long only the system's resolver works on a name, before the name servers are asked too. */
const HEAD_START_MS = 250
/** How long the system's resolver may take after the name servers have failed. */
const SYSTEM_TIMEOUT_MS = 2_000
/** Names that may wait for the system's resolver; only the name servers resolve further ones. */
const WAITING_MAX = 256

const HOSTS_FILE =
  process.platform === 'win32'
    ? `${process.env.SystemRoot ?? 'C:\\Windows'}\\System32\\drivers\\etc\\hosts`
    : '/etc/hosts'

export interface SystemNamesOptions extends DnsOptions {
  readonly hosts?: (() => string) | undefined
  readonly systemTimeoutMs?: number | undefined
  /** The system's own resolver. */
  readonly system?: ((name: string) => Promise<readonly string[]>) | undefined
}

/** Returns the name service of this machine. */
export function systemNames(options: SystemNamesOptions = {}): NameService {
  const { hosts = () => readText(HOSTS_FILE), system = getAddresses } = options
  const { systemTimeoutMs = SYSTEM_TIMEOUT_MS } = options
  const dns = new Dns(options)
  const one = new OneByOne(system)
  const listed = (name: string) => hostsAddresses(hosts(), name)
  return {
    lookup: async (name) => {
      const known = listed(name)
      if (known.length > 0) return known
      const bySystem = one.ask(name)
      const quick = await Promise.race([bySystem.catch(() => []), after(HEAD_START_MS, [])])
      return quick.length > 0
        ? quick
        : await firstOf(dns.addresses(name), bySystem, systemTimeoutMs)
    },
    addresses: async (name) => {
      const byDns = dns.addresses(name)
      try {
        return await byDns
      } catch {
        const known = listed(name)
        return known.length > 0 ? known : await firstOf(byDns, one.ask(name), systemTimeoutMs)
      }
    },
    services: (name) => dns.services(name),
    cancel: () => dns.cancel(),
  }
}

/**
 * Returns the first of two answers. If the name servers have failed, the system's resolver may be
 * busy with another name for long. Then their failure counts, which also gives the reason.
 */
async function firstOf(
  byDns: Promise<readonly string[]>,
  bySystem: Promise<readonly string[]>,
  systemTimeoutMs: number,
): Promise<readonly string[]> {
  const withFallback = byDns.catch(async () => {
    const found = await Promise.race([bySystem.catch(() => []), after(systemTimeoutMs, [])])
    return found.length > 0 ? found : await byDns
  })
  return await Promise.race([withFallback, bySystem.catch(() => withFallback)])
}

async function getAddresses(name: string): Promise<readonly string[]> {
  const found: readonly LookupAddress[] = await lookup(name, { all: true })
  return found.map(({ address }) => address)
}

/** Asks for one name at a time, and only once for a name that several callers want. */
class OneByOne {
  readonly #ask: (name: string) => Promise<readonly string[]>
  readonly #answers = new Map<string, Promise<readonly string[]>>()
  readonly #semaphore = new Semaphore(1)

  constructor(ask: (name: string) => Promise<readonly string[]>) {
    this.#ask = ask
  }

  ask(name: string): Promise<readonly string[]> {
    const known = this.#answers.get(name)
    if (known !== undefined) return known
    if (this.#answers.size >= WAITING_MAX) return Promise.reject(new Error('too many names'))
    const answer = this.#semaphore.run(() => this.#ask(name))
    const forget = () => void this.#answers.delete(name)
    this.#answers.set(name, answer)
    answer.then(forget, forget)
    return answer
  }
}
