// The agent's part of `hearsay doctor`: checks the data that it has, then pings members, exchanges
// state with some, compares their views and resolves its seeds.

import { isLoopbackHost } from '../../core/base/address.ts'
import { announcesLeaf, HearsayError } from '../../core/index.ts'
import type { Member } from '../../host/api/event-api.ts'
import type { Node } from '../../host/api/node-api.ts'
import { isOutvoted } from '../../host/base/is-leaving.ts'
import { ownResolverOf } from '../../host/members/resolver.ts'
import { seedResolver } from '../../node/resolve.ts'
import { FUNCTION_SEED } from '../../node/seed-function.ts'
import { surveyOf } from '../activity/survey.ts'
import { reasonOf } from '../contract.ts'
import type { Finding } from '../http/shapes.ts'
import { notReadyText } from '../not-ready.ts'
import { listed, plural, visible, visibleList } from '../terminal/text.ts'
import { measuredText } from '../terminal/time.ts'
import { type Symptom, seenFrom } from './causes.ts'
import { broken, good, note, warning } from './findings.ts'
import { type AgentFacts, checkFacts } from './member-checks.ts'
import { checkSurvey } from './survey-checks.ts'

export interface AgentToCheck
  extends Omit<AgentFacts, 'self' | 'members' | 'metrics' | 'waitingFor' | 'addressReason'> {
  readonly node: Node
  readonly seeds: string | readonly string[] | undefined
}

const PINGED_MAX = 32
const DIALLED_MAX = 3
const WAIT_MS = 1000
/** More names get one finding together. */
const NAMES_SHOWN = 10
const DNS_MS = 3 * WAIT_MS
const CUT_OFF_FIX =
  'repair the network between the members, and remove none of them, since they run; this member is then ready again by itself'
const BESIDE_PROJECTS =
  'normal beside other projects on this machine; to join one, start the agent with its --label'

/** Returns all findings of the agent's part, in the order of the checks. */
export async function checkAgent(agent: AgentToCheck): Promise<readonly Finding[]> {
  const { node } = agent
  const { waitingFor } = node.state.stats()
  const [self, members, metrics] = [node.self(), node.members(), node.metrics()]
  const addressReason = addressReasonOf(node)
  const facts = { ...agent, self, members, metrics, waitingFor, addressReason }
  const others = node.members({ status: ['alive', 'suspect'] }).filter((one) => !one.self)
  const inner = others.filter(({ meta }) => !announcesLeaf(meta))
  const reachable = announcesLeaf(self.meta) ? inner : others
  const surveyed = surveyOf(node, '', { timeoutMs: WAIT_MS })
  const asked = await Promise.all([
    pingAll(node, reachable.slice(0, PINGED_MAX)),
    dialSome(node, inner.slice(0, DIALLED_MAX)),
    compareViews(node),
    members.length > 1 ? checkReady(node) : [],
    resolveSeeds(node, agent.seeds),
    others.length === 0 ? joinSeeds(node, listOf(agent.seeds)) : [],
  ])
  const findings = checkSurvey(await surveyed, node, [...checkFacts(facts), ...asked.flat()])
  if (agent.isExposed) return findings
  return findings.map((one) => (one.check === 'label' ? { ...one, fix: BESIDE_PROJECTS } : one))
}

/** Explains why the node advertises its address; empty if that is unknown. */
export function addressReasonOf(node: Node): string {
  const { advertiseReason } = node.config()
  return typeof advertiseReason === 'string' ? advertiseReason : ''
}

/** Explains why a node that has found members is not ready. */
async function checkReady(node: Node): Promise<readonly Finding[]> {
  if (isOutvoted(node)) return [broken('ready', `this member ${notReadyText(node)}`, CUT_OFF_FIX)]
  const fix = 'read the log of another member as well'
  return await node.ready({ timeoutMs: WAIT_MS }).then(
    () => [],
    (error: unknown) => [broken('ready', visible(reasonOf(error), 600), fix)],
  )
}

async function pingAll(node: Node, members: readonly Member[]): Promise<readonly Symptom[]> {
  if (members.length === 0) return []
  const results = await Promise.all(
    members.map(async ({ name }) => {
      const result = await node.ping(name, { timeoutMs: WAIT_MS }).catch(() => undefined)
      return { name, ...result }
    }),
  )
  const silent = results.filter((one) => one.rttMs === undefined).map((one) => one.name)
  const slowest = Math.max(0, ...results.map((one) => one.rttMs ?? 0))
  const byTcp = results.filter((one) => one.protocol === 'tcp').map((one) => one.name)
  if (silent.length === 0) {
    const message = `${plural(members.length, 'member')} answered${byTcp.length === 0 ? ' by UDP' : ''}, the slowest in ${measuredText(slowest)}`
    return [good(byTcp.length === 0 ? 'udp' : 'ping', message), ...tcpFindings(node, byTcp)]
  }
  const message = `no answer by UDP from ${visibleList(silent)}`
  const fix =
    'check their load, and open the gossip port for UDP in both directions; hearsay why NAME shows details'
  const find = silent.length === members.length ? broken : warning
  return [seenFrom(node.name, silent, find('udp', message, fix)), ...tcpFindings(node, byTcp)]
}

/** Names the members whose packets go by TCP, and the cause. */
function tcpFindings(node: Node, names: readonly string[]): readonly Symptom[] {
  if (names.length === 0) return []
  const { tcpOnly, outboundOnly } = node.config()
  const message = `packets go by TCP to ${visibleList(names)}`
  if (outboundOnly !== true && node.metrics().outbound_only === 1) {
    const fix = 'check --advertise and the firewall; for a worker, set --outbound-only'
    const text = `members cannot connect to ${node.address}, so ${message}`
    return [seenFrom(node.name, names, warning('packets', text, fix))]
  }
  if (tcpOnly === true || outboundOnly === true)
    return [good('packets', `${message}, as configured`)]
  const fix =
    'if the log says that UDP does not get through, open the gossip port for UDP in both directions; otherwise those members have chosen TCP, or one side was busy'
  return [seenFrom(node.name, names, note('packets', message, fix))]
}

async function dialSome(node: Node, members: readonly Member[]): Promise<readonly Symptom[]> {
  const results = await Promise.all(
    members.map(async ({ name, address }) => {
      const joined = node.join([address], { timeoutMs: 2 * WAIT_MS })
      const problem = await joined.then((result) => result.failures[0]?.detail, reasonOf)
      return { name, problem }
    }),
  )
  const failed = results.filter((one) => one.problem !== undefined)
  if (failed.length === 0) {
    return members.length === 0 ? [] : [good('tcp', `${plural(members.length, 'member')} answered`)]
  }
  const [first] = failed
  const names = failed.map((one) => one.name)
  const message = `no exchange over TCP with ${visibleList(names)}: ${visible(first?.problem ?? '', 300)}`
  const fix = 'check their load, and open the gossip port for TCP as well as UDP'
  return [seenFrom(node.name, names, warning('tcp', message, fix))]
}

async function compareViews(node: Node): Promise<readonly Finding[]> {
  const report = await node.views({ timeoutMs: WAIT_MS }).catch(() => undefined)
  if (report === undefined) return []
  const others = report.groups.filter((group) => group.checksum !== report.self.checksum)
  const answered = new Set(report.groups.flatMap((group) => group.members)).size
  if (others.length === 0) {
    return answered > 1
      ? [good('views', 'all members that answered have the same member table')]
      : []
  }
  const who = visibleList(others.flatMap((group) => group.members))
  const fix =
    'hearsay views shows the differences; they are normal for seconds after a change, not for minutes'
  return [note('views', `different member table at ${who}`, fix)]
}

/** One finding for many names. */
function namesFinding(
  names: readonly string[],
  failures: readonly { readonly seed: string; readonly detail: string }[],
): Finding {
  const [first] = failures
  if (first === undefined) return good('dns', `${names.length} names of seeds can be resolved`)
  const some = visibleList(failures.map(({ seed }) => seed))
  const message = `${failures.length} of ${names.length} names of seeds cannot be resolved: ${some}; ${visible(first.detail, 300)}`
  return warning('dns', message, 'correct them, or remove them from the list')
}

/** Resolves each name among the seeds with the resolver that the agent joins with. */
async function resolveSeeds(
  node: Node,
  seeds: string | readonly string[] | undefined,
): Promise<readonly Finding[]> {
  const names = listOf(seeds).filter(
    (seed) => seed !== FUNCTION_SEED && !/^[\d.]+$|:/.test(hostOf(seed)),
  )
  if (names.length === 0) return []
  const over = new AbortController()
  const resolve = ownResolverOf(node) ?? seedResolver({ ipv6: true, timeoutMs: DNS_MS })
  const { targets, failures } = await resolve(names, { signal: over.signal })
  over.abort()
  if (names.length > NAMES_SHOWN) return [namesFinding(names, failures)]
  return names.map((seed) => {
    const failure = failures.find((one) => one.seed === seed)
    if (failure !== undefined) {
      const fix = 'the agent resolves it again before every attempt to join'
      return warning(
        'dns',
        `${visible(seed)} cannot be resolved: ${visible(failure.detail, 300)}`,
        fix,
      )
    }
    const hosts = targets.filter((one) => one.seed === seed).map(({ address }) => address.host)
    const found = hosts.length === 0 ? 'the same as another seed' : listed([...new Set(hosts)], 4)
    return good('dns', `${visible(seed)} resolves to ${found}`)
  })
}

/** Tries the seeds of a member that is alone, to find out why it has not joined. */
async function joinSeeds(node: Node, seeds: readonly string[]): Promise<readonly Finding[]> {
  if (seeds.length === 0) return []
  const joined = node.join(seeds, { timeoutMs: 2 * WAIT_MS })
  const problems = await joined.then(
    (result) => result.failures.map((one) => `${one.address}: ${one.detail}`),
    (error: unknown) => problemsOf(error),
  )
  if (problems.length === 0) return []
  const message = `this member is alone, and no seed could be joined: ${visible(problems.slice(0, 3).join('; '), 600)}`
  // If all seeds are on this machine, this member is probably just the first to start.
  const isLocal = seeds.every((seed) => hostOf(seed) === 'localhost' || isLoopbackRange(seed))
  const find = isLocal ? note : broken
  return [find('join', message, 'hearsay join ADDRESS gives details; the agent keeps trying')]
}

/** A loopback address without a port stands for all default ports of this machine. */
const isLoopbackRange = (seed: string) => isLoopbackHost(hostOf(seed)) && !/[\d\]]:\d+$/.test(seed)

/** A member that is its own only seed has no problem. */
function problemsOf(error: unknown): readonly string[] {
  if (error instanceof HearsayError && error.reason === 'self') return []
  if (error instanceof HearsayError && error.problems.length > 0) return error.problems
  return [reasonOf(error)]
}

function listOf(seeds: string | readonly string[] | undefined): readonly string[] {
  if (seeds === undefined) return []
  return typeof seeds === 'string' ? [seeds] : seeds
}

function hostOf(seed: string): string {
  const bare = seed.replace(/^(dns|srv):/, '')
  const bracketed = /^\[([^\]]+)\]/.exec(bare)
  return bracketed?.[1] ?? bare.replace(/:\d+$/, '')
}
