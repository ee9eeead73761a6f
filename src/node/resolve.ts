// Resolves seeds to addresses: `10.0.0.1`, `host`, `host:port`, `[v6]:port`, `dns:name[:port]`
// (A and AAAA; SRV if the name begins with `_`), `srv:name[:port]`, or a function that returns these.
// Names are resolved again at every try, so that a
// cluster which started with outdated names recovers. Each seed is passed on as soon as it is
// resolved, and has a time limit. A loopback seed without a port stands for all ports from 7946 to
// 7965, in which nodes on one machine find theirs.
// A join takes what it can get. The council reads a missing address as the end of a process, so its exact
// look-ups give the whole list as it is now, or fail.

import { BoundedMap } from '../core/base/bounded-map.ts'
import { Address, type JoinTarget, LIST_ITEMS_MAX } from '../core/index.ts'
import { codeOf } from '../host/base/thrown.ts'
import {
  type FindSeeds,
  type Logger,
  type ResolveSeeds,
  show,
  type UnresolvedSeed,
} from '../host/index.ts'
import { type Endpoint, ipKind, parseEndpoint, parseIp } from './address-text.ts'
import { after, DnsError } from './dns.ts'
import { type NameService, systemNames } from './names.ts'
import { ResolveRound } from './resolve-round.ts'
import { callSeedFunction, FUNCTION_SEED } from './seed-function.ts'
import { DEFAULT_PORT, LAST_DEFAULT_PORT } from './transport.ts'

export type { NameService }

const TIMEOUT_MS = 5_000
/** A slow name of a service record or a function delays the others for at most this long. */
const SLOW_NAME_MS = 2_000
/** `srv:7946` is a host with a port. */
const PREFIX = /^(dns:|srv:(?!\d+$))/
/** Addresses used of one name, so that a wrong name does not make us dial thousands of hosts. */
const ADDRESSES_MAX = 256
/** An exact look-up fails beyond this many addresses of one seed. */
const EXACT_ADDRESSES_MAX = 16_384
/** Seeds whose last addresses are remembered. */
const REMEMBERED_MAX = LIST_ITEMS_MAX

/** How names of seeds are resolved. */
export interface ResolverOptions {
  /** Whether the socket reaches IPv6 addresses; otherwise they are left out. */
  readonly ipv6: boolean
  /** The same for IPv4; true by default. */
  readonly ipv4?: boolean | undefined
  /** If a name has addresses of both families, only these are used; by default both. */
  readonly preferred?: (() => 'ipv4' | 'ipv6') | undefined
  /** Returns our advertised address if the given one leads back to this node. */
  readonly ourselves?: ((address: Address) => Address | undefined) | undefined
  /** Receives the addresses of a seed, and may change the advertised address before they are dialled. */
  readonly onAddresses?:
    | ((seed: string, addresses: readonly Address[]) => Promise<void>)
    | undefined
  /** Says why this node must not dial an address. */
  readonly refusal?: ((address: Address) => string | undefined) | undefined
  /** The function behind `FUNCTION_SEED`. */
  readonly findSeeds?: FindSeeds | undefined
  readonly logger?: Logger | undefined
  readonly names?: NameService | undefined
  readonly timeoutMs?: number | undefined
}

/** Creates the resolver for a socket that reaches one family or both. */
export function seedResolver(options: ResolverOptions): ResolveSeeds {
  const shared = { ...options, names: options.names ?? systemNames() }
  const forJoins = new SeedNames(shared, false)
  // The joins report the faults of the seeds, and choose the advertised address.
  const exact = new SeedNames({ ...shared, logger: undefined, onAddresses: undefined }, true)
  return (seeds, how) => (how?.isExact ? exact : forJoins).resolve(seeds, how)
}

const SEED_FORMS = 'host, host:port, [v6]:port, srv:name or dns:name[:port] expected'
const NO_ADDRESS = 'the name cannot be resolved; correct the seed, or add the name to the DNS'
const SILENT = 'no name server answers for it; see /etc/resolv.conf and the network'
const NO_SEEDS: UnresolvedSeed = {
  seed: FUNCTION_SEED,
  reason: 'name',
  detail: 'the function returned no seed',
  isAbsent: true,
}

/** Returns the problem that the text of a seed shows, with the next step. */
export function seedProblem(seed: string): string | undefined {
  const endpoint = endpointOf(seed)
  if (endpoint === undefined) return `${SEED_FORMS}, got ${show(seed)}`
  const ip = parseIp(endpoint.host)
  if (ip !== undefined && !isOneHost(ip)) {
    return `${endpoint.host} is not the address of a single machine; give the address of another member`
  }
  if (endpoint.port === 0)
    return `${show(seed)}: port 0 is not valid here; give the port of the member`
  return undefined
}

/** Whether an entry of a list is empty, like the last line of a file or a NULL in a table. */
function isBlank(entry: unknown): boolean {
  return entry === undefined || entry === null || (typeof entry === 'string' && entry.trim() === '')
}

interface Source {
  readonly names: NameService
  readonly isExact: boolean
}

/** Cuts a long list for a join. Throws if an exact list is too long. */
function bounded<T>(list: readonly T[], { isExact }: Source): readonly T[] {
  if (!isExact) return list.slice(0, ADDRESSES_MAX)
  if (list.length <= EXACT_ADDRESSES_MAX) return list
  throw new Error(`it lists ${list.length} addresses, and the limit is ${EXACT_ADDRESSES_MAX}`)
}

/** Returns the valid seeds of a list, and the problem of the first invalid one. */
function sortOut(entries: readonly unknown[], source: Source) {
  const seeds: string[] = []
  let problem: string | undefined
  for (const entry of bounded(
    entries.filter((one) => !isBlank(one)),
    source,
  )) {
    if (typeof entry !== 'string')
      problem ??= `a list of strings expected, but it has ${show(entry)}`
    else if (seedProblem(entry.trim()) === undefined) seeds.push(entry.trim())
    else problem ??= seedProblem(entry.trim())
  }
  return { seeds, problem }
}

/** The name or IP address in a seed; empty if it has none. */
export const seedHost = (seed: string): string => endpointOf(seed)?.host ?? ''

function endpointOf(seed: string): Endpoint | undefined {
  return parseEndpoint(seed.replace(PREFIX, ''))
}

/** False for 0.0.0.0, which would reach this machine, and for multicast, which no stream can reach. */
function isOneHost(ip: Uint8Array): boolean {
  const kind = ipKind(ip)
  return kind !== 'unspecified' && kind !== 'multicast'
}

type Answer = readonly JoinTarget[] | UnresolvedSeed

const isFound = (answer: Answer): answer is readonly JoinTarget[] => !('reason' in answer)

class SeedNames {
  readonly #options: ResolverOptions
  readonly #source: Source
  /** Running look-ups; a later round waits for them instead of asking twice. */
  readonly #pending = new Map<string, Promise<Answer>>()
  /** The last addresses of each seed, which are used while the name servers fail. */
  readonly #remembered = new BoundedMap<string, readonly JoinTarget[]>(REMEMBERED_MAX)
  /** The newest round that takes addresses one by one. */
  #round: ResolveRound | undefined
  #signal: AbortSignal | undefined
  /** The problem of the first invalid seed in the function's last result. */
  #entryProblem: string | undefined

  constructor(options: ResolverOptions & Pick<Source, 'names'>, isExact: boolean) {
    this.#options = options
    this.#source = { names: options.names, isExact }
  }

  readonly resolve: ResolveSeeds = async (seeds, { onTargets, signal } = {}) => {
    this.#cancelWith(signal)
    const round = new ResolveRound(onTargets)
    if (onTargets !== undefined) this.#round = round
    const answers = await Promise.all(
      seeds.map((seed) => {
        const answer = this.#ask(seed)
        void answer.then((found) => {
          if (isFound(found) && round === this.#round && signal?.aborted !== true) round.add(found)
        })
        return this.#within(seed, answer)
      }),
    )
    return round.end(
      answers.filter(isFound).flat(),
      answers.flatMap((one) => (isFound(one) ? [] : [one])),
    )
  }

  /** Cancels look-ups when the signal aborts. All rounds of a node have the same signal. */
  #cancelWith(signal: AbortSignal | undefined): void {
    if (signal === undefined || signal === this.#signal) return
    this.#signal = signal
    signal.addEventListener('abort', () => this.#source.names.cancel?.(), { once: true })
  }

  #ask(seed: string): Promise<Answer> {
    const pending = this.#pending.get(seed)
    if (pending !== undefined) return pending
    const answer = this.#resolve(seed).finally(() => this.#pending.delete(seed))
    this.#pending.set(seed, answer)
    return answer
  }

  async #resolve(seed: string): Promise<Answer> {
    const find = seed === FUNCTION_SEED ? this.#options.findSeeds : undefined
    const problem = find === undefined ? seedProblem(seed) : undefined
    if (problem !== undefined) return { seed, reason: 'syntax', detail: problem }
    try {
      const found = await (find === undefined
        ? findAddresses(seed, this.#source)
        : this.#call(find))
      await this.#options.onAddresses?.(seed, found)
      const answer = find !== undefined && found.length === 0 ? NO_SEEDS : this.#usable(seed, found)
      this.#remember(seed, answer)
      return answer
    } catch (error) {
      return this.#afterFailure(seed, error)
    }
  }

  #afterFailure(seed: string, error: unknown): Answer {
    const code = codeOf(error)
    const detail = detailOf(error)
    if (ABSENT.includes(code)) {
      this.#remembered.delete(seed)
      return { seed, reason: 'name', detail, isAbsent: true }
    }
    const last = this.#remembered.get(seed)
    if (last !== undefined && seed === FUNCTION_SEED) {
      this.#options.logger?.warn(
        { detail },
        'the function in join has failed; uses its last result and calls it again',
      )
    }
    return last ?? { seed, reason: TIMEOUTS.includes(code) ? 'timeout' : 'name', detail }
  }

  /** Resolves the valid seeds that the function returns. Rejects if it returns only invalid ones. */
  async #call(find: FindSeeds): Promise<readonly Address[]> {
    const { timeoutMs = TIMEOUT_MS, logger } = this.#options
    const { seeds, problem } = sortOut(await callSeedFunction(find, timeoutMs), this.#source)
    if (problem !== undefined && seeds.length === 0) throw new Error(problem)
    if (problem !== undefined && problem !== this.#entryProblem)
      logger?.warn({ problem }, 'skips an invalid seed of the function in join; correct its source')
    this.#entryProblem = problem
    return await gather(
      seeds.map((seed) => findAddresses(seed, this.#source)),
      this.#source,
    )
  }

  #remember(seed: string, answer: Answer): void {
    this.#remembered.delete(seed)
    if (isFound(answer) && !this.#source.isExact) this.#remembered.set(seed, answer)
  }

  /** Returns the addresses of a seed that this node can dial, or why it can dial none. */
  #usable(seed: string, found: readonly Address[]): Answer {
    const { ipv4 = true, ipv6, preferred, ourselves, refusal } = this.#options
    const refusals = refusal === undefined ? [] : found.map(refusal)
    const hosts = found.filter(({ ip }, at) => isOneHost(ip) && refusals[at] === undefined)
    const refused = refusals.find((text) => text !== undefined)
    if (hosts.length === 0 && refused !== undefined)
      return { seed, reason: 'name', detail: refused }
    const reached = hosts.filter(({ isIpv4 }) => (isIpv4 ? ipv4 : ipv6))
    const liked = reached.filter(({ isIpv4 }) => isIpv4 === (preferred?.() === 'ipv4'))
    const best = preferred === undefined || liked.length === 0 ? reached : liked
    if (best.length > 0) {
      return best.map((address) => ({ address: ourselves?.(address) ?? address, seed }))
    }
    const detail =
      hosts.length > 0
        ? otherFamily(ipv6)
        : found.length > 0
          ? 'the name does not resolve to the address of a single machine'
          : NO_ADDRESS
    return { seed, reason: 'name', detail }
  }

  /** Returns the answer, or after the time limit the last known one; later answers still count. */
  async #within(seed: string, answer: Promise<Answer>): Promise<Answer> {
    const { timeoutMs = TIMEOUT_MS } = this.#options
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<Answer>((resolve) => {
      const silent = { seed, reason: 'timeout', detail: SILENT } as const
      const give = () => resolve(this.#remembered.get(seed) ?? silent)
      timer = setTimeout(give, timeoutMs).unref()
    })
    try {
      return await Promise.race([answer, late])
    } finally {
      clearTimeout(timer)
    }
  }
}

const otherFamily = (ipv6: boolean) =>
  ipv6
    ? 'it has only IPv4 addresses, but this node is bound to IPv6; bind :: to reach both'
    : 'it has only IPv6 addresses, but this node is bound to IPv4; bind :: to reach both'

async function findAddresses(seed: string, source: Source): Promise<readonly Address[]> {
  const { names } = source
  const { host = '', port } = endpointOf(seed) ?? {}
  const prefix = PREFIX.exec(seed)?.[0]
  const isDns = prefix === 'dns:'
  const ip = parseIp(host)
  if (ip !== undefined) return atPorts(ip, port)
  if (prefix === 'srv:' || (isDns && host.startsWith('_')))
    return await findServices(host, port, source)
  const texts = isDns ? await names.addresses(host) : await names.lookup(host)
  return bounded(
    texts.flatMap((text) => atPorts(parseIp(text), port)),
    source,
  )
}

/** Resolves the targets of an SRV record. They have ports, but a port in the seed wins. */
async function findServices(
  name: string,
  port: number | undefined,
  source: Source,
): Promise<readonly Address[]> {
  const { names } = source
  const services = bounded(await names.services(name), source)
  return await gather(
    services.map(async (service) => {
      const texts = await names.addresses(service.name)
      return texts.flatMap((text) => atPorts(parseIp(text), port ?? service.port))
    }),
    source,
  )
}

/**
 * Joins the addresses of several names, without the names that fail or are slow. If all fail, it
 * rejects, with the failure of a server rather than an unknown name. An exact list may lack only
 * unknown names.
 */
async function gather(
  lookUps: readonly Promise<readonly Address[]>[],
  source: Source,
): Promise<readonly Address[]> {
  if (lookUps.length === 0) return []
  const late = after(SLOW_NAME_MS, [])
  await Promise.any(lookUps).catch(({ errors }: AggregateError) => {
    throw errors.find((error) => !ABSENT.includes(codeOf(error))) ?? errors[0]
  })
  const found = lookUps.map((one) =>
    source.isExact ? one.catch(noneIfAbsent) : Promise.race([one, late]).catch(() => []),
  )
  return bounded((await Promise.all(found)).flat(), source)
}

function noneIfAbsent(error: unknown): readonly Address[] {
  if (ABSENT.includes(codeOf(error))) return []
  throw error
}

function atPorts(ip: Uint8Array | undefined, port: number | undefined): readonly Address[] {
  if (ip === undefined) return []
  if (port !== undefined) return [new Address(ip, port)]
  if (ipKind(ip) !== 'loopback') return [new Address(ip, DEFAULT_PORT)]
  const count = LAST_DEFAULT_PORT - DEFAULT_PORT + 1
  return Array.from({ length: count }, (_, i) => new Address(ip, DEFAULT_PORT + i))
}

const ABSENT: readonly string[] = ['ENOTFOUND', 'ENODATA']
const TIMEOUTS: readonly string[] = ['ETIMEOUT', 'EAI_AGAIN']

function detailOf(error: unknown): string {
  const code = codeOf(error)
  if (TIMEOUTS.includes(code)) return SILENT
  if (error instanceof DnsError) return error.message
  if (ABSENT.includes(code)) return NO_ADDRESS
  return code === '' ? String(error) : `the resolver returned ${code}`
}
