// Checks the options of `createNode`, all at once: one error lists every unknown or wrong option,
// and none silently falls back to its default. The core checks the protocol's options by its own
// table (`core/config.ts`); this file checks those of the host.

import { PORT_MAX } from '../core/base/limits.ts'
import {
  type CoreOptions,
  HearsayError,
  ipv4,
  LIST_ITEMS_MAX,
  makeConfig,
  type Network,
  optionTable,
} from '../core/index.ts'
import { KEYS_MAX, Keyring, LABEL_BYTES_MAX } from '../core/wire/index.ts'
import { splitBrainProblems } from '../host/base/arguments.ts'
import { trimKeyring, trimList } from '../host/base/lists.ts'
import { isSignal } from '../host/base/signals.ts'
import { configError } from '../host/base/texts.ts'
import {
  isObject,
  loggerProblem,
  type NodeOptions,
  show,
  tagProblem,
  unknownOption,
} from '../host/index.ts'
import { LEAVE_TIMEOUT_MS } from '../host/leaving.ts'
import { tracingProblems } from '../host/reports/activity/tracing.ts'
import { readStateOptions } from '../host/state/storage/state-options.ts'
import { type Endpoint, parseEndpoint, parseNetwork } from './address-text.ts'
import { type KeyReading, readKeyText, withoutKeys } from './key-text.ts'
import type { PartialEndpoint, Plan } from './plan.ts'
import { protectionProblems } from './protected-mode.ts'
import { seedProblem } from './resolve.ts'
import { FUNCTION_SEED } from './seed-function.ts'

const WAIT_MS_MAX = 600_000
const UNSET_JOIN =
  'join: undefined, so this node would look for no other member, and run every job itself; set the variable that it comes from, or pass [] for a node without seeds'

const HOST_OPTIONS: readonly string[] = [
  ...['name', 'bind', 'advertise', 'label', 'keyring', 'join', 'tags', 'meta', 'profile'],
  ...['application', 'allow', 'logger', 'leaveTimeoutMs', 'signal', 'state', 'aloneAfterMs'],
  ...['tracing', 'splitBrain', 'plaintext', 'waitUntilReady'],
]
const KNOWN: readonly string[] = [...HOST_OPTIONS, ...Object.keys(optionTable)]

/** Checks the options. Throws `HEARSAY_CONFIG` that names every problem. */
export function readOptions(options: NodeOptions): Plan {
  if (!isObject(options)) throw wrongOptions([`an object expected, got ${show(options)}`])
  const problems: string[] = []
  const report = (problem: string) => void problems.push(problem)
  for (const key of Object.keys(options))
    if (!KNOWN.includes(key)) report(unknownOption(key, KNOWN, MEANT.get(key)))
  const plan: Plan = {
    name: nameOf(options.name, report),
    bind: partialEndpointOf('bind', options.bind, report),
    advertise: partialEndpointOf('advertise', options.advertise, report),
    seeds: seedsOf(options.join, report),
    findSeeds: typeof options.join === 'function' ? options.join : undefined,
    aloneAfterMs: waitOf('aloneAfterMs', options.aloneAfterMs, report),
    waitUntilReady: options.waitUntilReady !== false,
    logger: loggerOptionOf(options.logger, report),
    leaveTimeoutMs: waitOf('leaveTimeoutMs', options.leaveTimeoutMs, report) ?? LEAVE_TIMEOUT_MS,
    signal: signalOf(options.signal, report),
    state: readStateOptions(options, report),
    tracing: options.tracing,
    splitBrain: options.splitBrain,
    hasAutomaticKey: !isPlaintext(options, report) && options.keyring === undefined,
    core: coreOptionsOf(options, report),
  }
  if (plan.hasAutomaticKey) for (const problem of protectionProblems(plan)) report(problem)
  if ('join' in options && options.join === undefined) report(UNSET_JOIN)
  if (typeof (options.waitUntilReady ?? true) !== 'boolean')
    report(`waitUntilReady: true or false expected, got ${show(options.waitUntilReady)}`)
  for (const problem of splitBrainProblems(plan.splitBrain)) report(problem)
  for (const problem of tracingProblems(plan.tracing)) report(problem)
  for (const problem of coreProblems({ ...plan.core, name: plan.name ?? 'x' })) report(problem)
  if (problems.length === 0) return plan
  throw wrongOptions(problems)
}

function wrongOptions(found: readonly string[]): HearsayError {
  // The user may have given a key as another option, and it must not end up in a log.
  const problems = found.map(withoutKeys)
  const text = `invalid options: ${problems.join('; ')}. The package's docs/api/node.md lists all options`
  return configError(text, problems)
}

/** The names that other libraries use for our options. */
const MEANT = new Map([
  ...['port', 'host', 'address'].map((name) => [name, "bind: 'host:port'"] as const),
  ...['seeds', 'peers', 'nodes'].map((name) => [name, 'join'] as const),
  ...['key', 'secret', 'encryptKey'].map((name) => [name, 'keyring'] as const),
  ['dataDir', 'state.dataDir'],
])

type Report = (problem: string) => void

/** Returns the problems that the core finds; it gets an address that is always valid. */
function coreProblems(core: Omit<CoreOptions, 'advertise'>): readonly string[] {
  try {
    makeConfig({ ...core, advertise: ipv4(127, 0, 0, 1, 1) })
    return []
  } catch (error) {
    if (error instanceof HearsayError) return error.problems
    throw error
  }
}

function coreOptionsOf(options: NodeOptions, report: Report): Plan['core'] {
  const tunables = Object.keys(optionTable).map((name) => [name, Reflect.get(options, name)])
  return {
    ...Object.fromEntries(tunables.filter(([, value]) => value !== undefined)),
    profile: options.profile,
    application: options.application,
    label: labelOf(options.label, report),
    keyring: keyringOf(options.keyring, report),
    tags: tagsOf(options.tags, report),
    meta: metaOf(options.meta, report),
    allow: allowOf(options.allow, report),
  }
}

/** Accepts any text, since the core checks which texts are valid names. */
function nameOf(value: unknown, report: Report): string | undefined {
  if (value === undefined || typeof value === 'string') return value
  report(`name: a string expected, got ${show(value)}`)
  return undefined
}

function partialEndpointOf(
  name: string,
  value: NodeOptions['bind'],
  report: Report,
): PartialEndpoint {
  if (value === undefined) return {}
  const endpoint: PartialEndpoint | undefined =
    typeof value === 'string' ? parseEndpoint(value) : partsOf(value)
  if (endpoint !== undefined) return endpoint
  report(`${name}: host, host:port, [v6]:port or { host, port } expected, got ${show(value)}`)
  return {}
}

function partsOf(value: unknown): PartialEndpoint | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  const { host, port, ...rest }: { host?: unknown; port?: unknown } = value
  if (Object.keys(rest).length > 0) return undefined
  const endpoint = hostOf(host)
  const isHost = host === undefined || (endpoint !== undefined && endpoint.port === undefined)
  if (!isHost || !isPort(port)) return undefined
  return { host: endpoint?.host, port }
}

const hostOf = (host: unknown): Endpoint | undefined =>
  typeof host === 'string' ? parseEndpoint(host) : undefined

function isPort(port: unknown): port is number | undefined {
  if (port === undefined) return true
  return typeof port === 'number' && Number.isInteger(port) && port >= 0 && port <= PORT_MAX
}

function seedsOf(value: unknown, report: Report): readonly string[] {
  if (value === undefined) return []
  if (typeof value === 'function') return [FUNCTION_SEED]
  const seeds = trimList<unknown>(Array.isArray(value) ? value : [value])
  if (seeds.length > LIST_ITEMS_MAX) {
    report(`join: ${tooMany(seeds, LIST_ITEMS_MAX)}; a few are enough, as each knows the others`)
    return []
  }
  return seeds.filter((seed): seed is string => {
    const problem =
      typeof seed === 'string' ? seedProblem(seed) : `a string expected, got ${show(seed)}`
    if (problem !== undefined) report(`join: ${problem}`)
    return problem === undefined
  })
}

function tooMany({ length }: readonly unknown[], max: number): string {
  return `at most ${max} expected, got ${length}`
}

function loggerOptionOf(value: NodeOptions['logger'], report: Report): Plan['logger'] {
  const problem = loggerProblem(value)
  if (problem !== undefined) report(problem)
  return value
}

function waitOf(name: string, value: unknown, report: Report): number | undefined {
  if (value === undefined) return undefined
  const isTime = typeof value === 'number' && value >= 0 && value <= WAIT_MS_MAX
  if (isTime) return value
  report(`${name}: 0 to ${WAIT_MS_MAX} ms expected, got ${show(value)}`)
  return undefined
}

function signalOf(value: unknown, report: Report): AbortSignal | undefined {
  if (value === undefined || isSignal(value)) return value
  report('signal: an AbortSignal expected')
  return undefined
}

function labelOf(value: unknown, report: Report): string | undefined {
  if (value === undefined) return undefined
  if (typeof value === 'string' && Buffer.byteLength(value) <= LABEL_BYTES_MAX) return value
  report(`label: a string of at most ${LABEL_BYTES_MAX} bytes expected`)
  return undefined
}

function isPlaintext({ plaintext = false, keyring }: NodeOptions, report: Report): boolean {
  if (typeof plaintext !== 'boolean')
    report(`plaintext: true or false expected, got ${show(plaintext)}`)
  else if (plaintext && keyring !== undefined)
    report('plaintext: the node also has a key; remove one of the two')
  return plaintext !== false
}

/** Problems never quote the key, which would end up in a log. */
function keyringOf(value: unknown, report: Report): readonly Uint8Array[] | undefined {
  if (value === undefined) return undefined
  if (!Array.isArray(value)) {
    report('keyring: a list of keys expected, each as base64 string or bytes')
    return undefined
  }
  // An unset variable, split into a list, gives one empty text.
  if (value.every((key) => key === '')) {
    report('keyring: the list is empty; give a key from `hearsay keygen`')
    return undefined
  }
  const keys = trimKeyring<unknown>(value)
  if (keys.length > KEYS_MAX) {
    report(`keyring: ${tooMany(keys, KEYS_MAX)}; leave out those that no member uses`)
    return undefined
  }
  const ring = new Keyring()
  for (const [at, key] of keys.entries()) {
    const reading = keyOf(key)
    const problem = reading.ok ? ring.add(reading.key) : reading.problem
    if (problem !== undefined) report(`keyring[${at}]: ${problem}`)
  }
  return ring.keys
}

function keyOf(key: unknown): KeyReading {
  if (key instanceof Uint8Array) return { ok: true, key: Uint8Array.from(key) }
  if (typeof key === 'string') return readKeyText(key)
  return { ok: false, problem: 'base64 string or bytes expected' }
}

function tagsOf(value: unknown, report: Report): ReadonlyMap<string, string> | undefined {
  if (value === undefined) return undefined
  const tags = new Map<string, string>()
  if (!isObject(value)) {
    report('tags: an object of strings expected')
    return undefined
  }
  for (const [key, text] of Object.entries(value)) {
    const problem = tagProblem(key, text)
    if (problem === undefined) tags.set(key, text)
    else report(problem)
  }
  return tags
}

function metaOf(value: unknown, report: Report): Uint8Array | undefined {
  if (value === undefined) return undefined
  if (value instanceof Uint8Array) return Uint8Array.from(value)
  report('meta: bytes (a Uint8Array) expected')
  return undefined
}

function allowOf(value: unknown, report: Report): readonly Network[] | undefined {
  if (value === undefined) return undefined
  const blocks = trimList<unknown>(Array.isArray(value) ? value : [value])
  // An empty list must not mean that all addresses are allowed.
  if (blocks.length === 0)
    report('allow: the list is empty; leave the option out to accept all networks')
  if (blocks.length > LIST_ITEMS_MAX) {
    report(`allow: ${tooMany(blocks, LIST_ITEMS_MAX)}; give larger networks`)
    return undefined
  }
  return blocks.flatMap((block) => {
    const network = typeof block === 'string' ? parseNetwork(block) : undefined
    if (network === undefined) report(`allow: CIDR blocks expected, got ${show(block)}`)
    return network === undefined ? [] : [network]
  })
}
