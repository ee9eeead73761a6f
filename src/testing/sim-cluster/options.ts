// The options of `simCluster`, checked all at once like those of `createNode`.

import {
  type Address,
  type CoreOptions,
  HearsayError,
  type Millis,
  makeConfig,
  type Tunables,
} from '../../core/index.ts'
import type { StateOptions } from '../../host/api/node-api.ts'
import { splitBrainProblems } from '../../host/base/arguments.ts'
import { parseNetwork } from '../../host/base/ip-text.ts'
import { readKeyText } from '../../host/base/key-text.ts'
import { trimKeyring, trimList } from '../../host/base/lists.ts'
import {
  isObject,
  type Logger,
  loggerOf,
  loggerProblem,
  MESSAGE_LIMITS,
  type MessageLimits,
  type NodeOptions,
  show,
  tagProblem,
} from '../../host/index.ts'
import { tracingProblems } from '../../host/reports/activity/tracing.ts'
import { readStateOptions } from '../../host/state/storage/state-options.ts'

/** Options of one virtual node: those of `createNode` that need no sockets. */
export interface SimNodeOptions
  extends Partial<Tunables>,
    Pick<
      NodeOptions,
      | 'aloneAfterMs'
      | 'application'
      | 'label'
      | 'leaveTimeoutMs'
      | 'logger'
      | 'meta'
      | 'profile'
      | 'plaintext'
      | 'signal'
      | 'splitBrain'
      | 'tags'
      | 'tracing'
    > {
  /**
   * Encryption keys as base64 text or 16, 24 or 32 bytes, the first encrypts. The virtual cipher hides nothing.
   * Default: no encryption.
   */
  readonly keyring?: readonly (string | Uint8Array)[] | undefined
  /** Networks (CIDR) to accept. Virtual machines have addresses from 10.0.0.1 on. Default: all. */
  readonly allow?: readonly string[] | undefined
  /** With `{ store: virtualStore() }`, the state outlasts a stop of all nodes. Default: nothing is stored. */
  readonly state?: Omit<StateOptions, 'dataDir'> | undefined
  /** The name of its machine. Nodes on one machine share an IP address, and `crash` ends them together. Default: a machine of its own. */
  readonly host?: string | undefined
  /**
   * True: the process runs on after `leave()` until you `kill` it, so a job or lock keeps its key for as long as it runs.
   * Default false: the key is free when its lease ends.
   */
  readonly livesOn?: boolean | undefined
  /** Smaller tables and queues for messages, to test overload with little data. Default: those of production. */
  readonly limits?: Partial<MessageLimits> | undefined
}

/** Options of `simCluster`. */
export interface SimClusterOptions {
  /** How many nodes, named `n1`, `n2` and so on, or their names. 1 to 1000. */
  readonly nodes: number | readonly string[]
  /** Decides every random choice and every fault of the network. Default 1. */
  readonly seed?: number
  /**
   * Share of datagrams and stream segments that are lost after all have joined: 0 to below 1.
   * Default 0.
   */
  readonly loss?: number
  /** Mean delay between two nodes. Default 0.5. */
  readonly delayMs?: Millis
  /**
   * What locks and jobs learn from the seeds. `'name'` is like `join: 'dns:…'`: it lists each running node, and an ended one for 30 s more.
   * `'fixed'` is like a list of the first three nodes, so a node that restarts alone waits for one of them. Default `'name'`.
   */
  readonly seeds?: 'name' | 'fixed'
  /** The option `splitBrain` of all nodes. */
  readonly splitBrain?: 'allow'
  /** Options of all nodes, or a function that returns those of each name. */
  readonly options?: SimNodeOptions | ((name: string) => SimNodeOptions)
}

/** The options with all defaults filled in. */
export interface SimPlan {
  readonly names: readonly string[]
  readonly seed: number
  readonly loss: number
  readonly delayMs: Millis
  readonly seeds: 'name' | 'fixed'
  readonly splitBrain: 'allow' | undefined
  readonly optionsOf: (name: string) => SimNodeOptions
}

const NODES_MAX = 1000
const DELAY_MS = 0.5
const DELAY_MS_MAX = 60_000
const KNOWN: readonly string[] = [
  'nodes',
  'seed',
  'loss',
  'delayMs',
  'seeds',
  'splitBrain',
  'options',
]

/** Throws `HEARSAY_CONFIG` with all problems. */
export function readSimOptions(options: SimClusterOptions): SimPlan {
  if (!isObject(options)) throw wrongOptions([`an object expected, got ${show(options)}`])
  const { nodes, seed = 1, loss = 0, delayMs = DELAY_MS, options: own = {} } = options
  const { seeds = 'name', splitBrain } = options
  const names = namesOf(nodes)
  const problems = Object.keys(options)
    .filter((key) => !KNOWN.includes(key))
    .map((key) => `${key}: unknown option; the options are ${KNOWN.join(', ')}`)
  if (names.length < 1 || names.length > NODES_MAX) {
    problems.push(`nodes: 1 to ${NODES_MAX}, or a list of names expected, got ${show(nodes)}`)
  }
  if (names.some((name) => typeof name !== 'string' || name === '')) {
    problems.push(`nodes: names must be strings, got ${show(nodes)}`)
  }
  if (new Set(names).size < names.length) problems.push('nodes: each name can be given only once')
  if (!Number.isFinite(seed)) problems.push(`seed: a number expected, got ${show(seed)}`)
  if (!isLoss(loss)) problems.push(lossProblem(loss))
  if (!(delayMs >= 0 && delayMs <= DELAY_MS_MAX)) {
    problems.push(`delayMs: 0 to ${DELAY_MS_MAX} expected, got ${show(delayMs)}`)
  }
  if (seeds !== 'name' && seeds !== 'fixed')
    problems.push(`seeds: 'name' or 'fixed' expected, got ${show(seeds)}`)
  problems.push(...splitBrainProblems(splitBrain))
  if (problems.length > 0) throw wrongOptions(problems)
  return {
    names,
    seed,
    loss,
    delayMs,
    seeds,
    splitBrain,
    optionsOf: typeof own === 'function' ? own : () => own,
  }
}

/** Throws `HEARSAY_CONFIG` for anything but a share from 0 to below 1. */
export function checkLoss(share: unknown): void {
  if (!isLoss(share)) throw wrongOptions([lossProblem(share)])
}

/** Throws `HEARSAY_CONFIG` for anything but `tcp` or `udp`. */
export function checkProtocol(protocol: unknown): void {
  if (protocol === 'tcp' || protocol === 'udp') return
  throw wrongOptions([`protocol: 'tcp' or 'udp' expected, got ${show(protocol)}`])
}

/** Throws `HEARSAY_CONFIG` for anything but `accepted`, `refused` or `dropped`. */
export function checkNewConnections(newOnes: unknown): void {
  if (newOnes === 'accepted' || newOnes === 'refused' || newOnes === 'dropped') return
  throw wrongOptions([`newOnes: 'accepted', 'refused' or 'dropped' expected, got ${show(newOnes)}`])
}

/** Throws `HEARSAY_CONFIG` for anything but a finite number. */
export function checkOffset(offsetMs: unknown): void {
  if (Number.isFinite(offsetMs)) return
  throw wrongOptions([`offsetMs: a number expected, got ${show(offsetMs)}`])
}

/** Throws `HEARSAY_CONFIG` for anything but 0, or 1 ms to a minute. */
export function checkTurn(turnMs: unknown): void {
  if (turnMs === 0 || (typeof turnMs === 'number' && turnMs >= 1 && turnMs <= DELAY_MS_MAX)) return
  throw wrongOptions([`turnMs: 0, or 1 to ${DELAY_MS_MAX} expected, got ${show(turnMs)}`])
}

/** Throws `HEARSAY_CONFIG` for anything but a number from 1. */
export function checkPacketLimit(bytesMax: unknown): void {
  if (typeof bytesMax === 'number' && bytesMax >= 1) return
  throw wrongOptions([`bytesMax: a number from 1, or Infinity expected, got ${show(bytesMax)}`])
}

function limitProblems(limits: Partial<MessageLimits> = {}): readonly string[] {
  const names = Object.keys(MESSAGE_LIMITS)
  return Object.entries(limits).flatMap(([name, value]) => {
    if (!names.includes(name)) return `limits.${name}: unknown; the limits are ${names.join(', ')}`
    if (Number.isInteger(value) && value > 0) return []
    return `limits.${name}: a whole number from 1 expected, got ${show(value)}`
  })
}

const isLoss = (share: unknown) => typeof share === 'number' && share >= 0 && share < 1
const lossProblem = (share: unknown) => `loss: 0 to below 1 expected, got ${show(share)}`

function namesOf(nodes: SimClusterOptions['nodes']): readonly string[] {
  if (typeof nodes !== 'number') return Array.isArray(nodes) ? nodes : []
  if (!Number.isInteger(nodes) || nodes < 0 || nodes > NODES_MAX) return []
  return Array.from({ length: nodes }, (_, index) => `n${index + 1}`)
}

/** The configuration of one node's core. Throws `HEARSAY_CONFIG` with all problems. */
export function configOf(name: string, advertise: Address, options: SimNodeOptions) {
  const { logger, leaveTimeoutMs, aloneAfterMs, signal, host, limits, livesOn, ...others } = options
  const { tags, keyring, allow, tracing, splitBrain, plaintext, state, ...core } = others
  const wrongTags = Object.entries(tags ?? {}).flatMap(([key, text]) => tagProblem(key, text) ?? [])
  const problems = [...wrongTags, ...limitProblems(limits), ...[loggerProblem(logger) ?? []].flat()]
  problems.push(...tracingProblems(tracing), ...splitBrainProblems(splitBrain))
  const { dataDir } = readStateOptions({ name, state }, (problem) => problems.push(problem))
  if (dataDir !== undefined)
    problems.push(
      'state.dataDir: a virtual node has no disk; pass state: { store: virtualStore() }',
    )
  if (host !== undefined && typeof host !== 'string') {
    problems.push(`host: a string expected, got ${show(host)}`)
  }
  if (livesOn !== undefined && typeof livesOn !== 'boolean') {
    problems.push(`livesOn: true or false expected, got ${show(livesOn)}`)
  }
  if (aloneAfterMs !== undefined && !(aloneAfterMs >= 0)) {
    problems.push(`aloneAfterMs: a number from 0 expected, got ${show(aloneAfterMs)}`)
  }
  if (signal !== undefined && typeof signal?.addEventListener !== 'function') {
    problems.push(`signal: an AbortSignal expected, got ${show(signal)}`)
  }
  for (const [option, reason] of Object.entries(NOT_VIRTUAL)) {
    if (Reflect.get(core, option) !== undefined) problems.push(`${option}: ${reason}; leave it out`)
  }
  const given = Object.entries(core).filter(([, value]) => value !== undefined)
  const own: CoreOptions = {
    ...Object.fromEntries(given),
    keyring: keyring && keysOf(keyring, problems),
    allow: allow && networksOf(allow, problems),
    name,
    advertise,
  }
  if (problems.length > 0) throw wrongOptions(problems)
  return makeConfig(tags === undefined ? own : { ...own, tags: new Map(Object.entries(tags)) })
}

/** The options of `createNode` that need a socket. */
const NOT_VIRTUAL = {
  bind: 'a virtual node has no socket',
  join: 'virtual nodes join each other by themselves',
}

function keysOf(keyring: readonly (string | Uint8Array)[], problems: string[]): Uint8Array[] {
  if (!Array.isArray(keyring)) problems.push('keyring: a list of keys expected')
  return trimKeyring([keyring].flat()).flatMap((key, at) => {
    if (typeof key !== 'string') return [key]
    const reading = readKeyText(key)
    if (!reading.ok) problems.push(`keyring[${at}]: ${reading.problem}`)
    return reading.ok ? [reading.key] : []
  })
}

function networksOf(allow: readonly string[], problems: string[]) {
  return trimList([allow].flat()).flatMap((block) => {
    const network = typeof block === 'string' ? parseNetwork(block) : undefined
    if (network === undefined) problems.push(`allow: CIDR blocks expected, got ${show(block)}`)
    return network ?? []
  })
}

function wrongOptions(problems: readonly string[]): HearsayError {
  const text = `simCluster: ${problems.join('; ')}. See docs/testing.md`
  return new HearsayError('HEARSAY_CONFIG', text, { problems })
}

/** A logger that prints errors only: tests expect the warnings that their faults cause. */
export function errorsOnly(name: string): Logger {
  const nameOf = () => name
  return { ...loggerOf(false, nameOf), error: loggerOf(undefined, nameOf).error }
}
