// The settings of the laboratory. They are part of the page's address, so that a copied link shows
// the same run.

import { planOf } from '../../sim/lab/rounds/scenario.ts'
import { habits } from '../../sim/lab/traced/targets.ts'
import type { Crash, TracedScenario } from '../../sim/lab/traced/trace.ts'
import { isTraced, parseCrash, TRACED_NODES_MAX } from '../../sim/lab/traced/trace.ts'

export interface Settings {
  readonly protocol: TracedScenario['protocol']
  readonly nodes: number
  readonly fanout: number
  /** Per cent of all messages, and of all nodes. */
  readonly loss: number
  readonly crash: number
  readonly seed: number
  readonly crashes: readonly Crash[]
  /** Nodes that stay up, although the share of crashed nodes includes them. */
  readonly spared: readonly number[]
}

/** The valid settings of an address, and one sentence for each of its invalid values. */
export interface Link {
  readonly settings: Settings
  readonly problems: readonly string[]
}

export const FANOUT_MAX = 10
export const PERCENT_MAX = 90

export const DEFAULTS: Settings = {
  protocol: 'push',
  nodes: 1000,
  fanout: 2,
  loss: 0,
  crash: 0,
  seed: 24,
  crashes: [],
  spared: [],
}

const RANGES = {
  nodes: [2, TRACED_NODES_MAX],
  fanout: [1, FANOUT_MAX],
  loss: [0, PERCENT_MAX],
  crash: [0, PERCENT_MAX],
  seed: [0, Number.MAX_SAFE_INTEGER],
} as const

const NAMES = ['protocol', ...Object.keys(RANGES), 'down', 'up']
const QUOTED_LENGTH_MAX = 40
const PROBLEMS_MAX = 12

/** Reads the part of an address after `#`. Invalid values are reported, and have no effect. */
export function readLink(hash: string): Link {
  const words = [...new URLSearchParams(hash.replace(/^#/, ''))]
  // The numbers in `down` and `up` are checked against `nodes`, wherever that stands.
  words.sort(([one], [other]) => Number(other === 'nodes') - Number(one === 'nodes'))
  let settings = DEFAULTS
  const problems: string[] = []
  for (const [name, text] of words) {
    const read = readWord(name, text, settings)
    if (typeof read !== 'string') settings = { ...settings, ...read }
    else problems.push(`The link's ${shortened(`${name}=${text}`)} is ignored: ${read}.`)
  }
  const more = problems.splice(PROBLEMS_MAX).length
  if (more > 0) problems.push(`Further values that are ignored: ${more}.`)
  return { settings, problems }
}

/** Returns what one word of an address changes, or else the rule that it breaks. */
function readWord(name: string, text: string, before: Settings): Partial<Settings> | string {
  const last = before.nodes - 1
  if (name === 'protocol') {
    if (isTraced(text)) return { protocol: text }
    return `it must be one of ${Object.keys(habits).join(', ')}`
  }
  if (name === 'down') {
    const crash = parseCrash(text)
    if (crash !== undefined && crash.node <= last) return { crashes: [...before.crashes, crash] }
    return `it must be a node from 0 to ${last} and a number of sends, such as 0@6`
  }
  const value = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
  if (name === 'up') {
    if (value <= last) return { spared: [...before.spared, value] }
    return `it must be a node from 0 to ${last}`
  }
  const [low, high] = Object.entries(RANGES).find(([known]) => known === name)?.[1] ?? []
  if (low === undefined || high === undefined) return `the settings are ${NAMES.join(', ')}`
  if (value >= low && value <= high) return { [name]: value }
  return `it must be a whole number from ${low} to ${high}`
}

function shortened(text: string): string {
  return text.length > QUOTED_LENGTH_MAX ? `${text.slice(0, QUOTED_LENGTH_MAX)}…` : text
}

/** Writes the settings as the part of an address that `readLink` reads. */
export function hashOf({ crashes, spared, ...settings }: Settings): string {
  const words = new URLSearchParams(
    Object.entries(settings).map(([name, value]) => [name, String(value)]),
  )
  for (const node of spared) words.append('up', String(node))
  for (const { node, afterStep } of crashes) words.append('down', `${node}@${afterStep}`)
  return `#${words.toString().replaceAll('%40', '@')}`
}

/** Returns the settings with a node that crashes after a step. */
export function withCrash(settings: Settings, crash: Crash): Settings {
  const others = settings.crashes.filter(({ node }) => node !== crash.node)
  return { ...settings, crashes: [...others, crash] }
}

/** Returns the settings with a node that never crashes, whatever made it crash before. */
export function withoutCrash(settings: Settings, node: number): Settings {
  const isInShare = node >= planOf(scenarioOf(settings)).alive
  return {
    ...settings,
    crashes: settings.crashes.filter((crash) => crash.node !== node),
    spared: isInShare ? [...new Set([...settings.spared, node])] : settings.spared,
  }
}

export function scenarioOf(settings: Settings): TracedScenario {
  const { protocol, nodes, loss, crash } = settings
  const faults = { loss: loss / 100, crash: crash / 100 }
  const fanout = protocol === 'direct' ? {} : { fanout: settings.fanout }
  return { protocol, nodes, ...fanout, ...faults }
}

/** Returns the command that simulates the same run. */
export function commandOf(settings: Settings): string {
  const { protocol, nodes, fanout, loss, crash, seed, crashes, spared } = settings
  const words = ['hearsay sim --trace', `--protocol ${protocol}`, `--nodes ${nodes}`]
  if (protocol !== 'direct') words.push(`--fanout ${fanout}`)
  if (loss > 0) words.push(`--loss ${loss}%`)
  if (crash > 0) words.push(`--crash ${crash}%`)
  words.push(`--seed ${seed}`)
  for (const node of spared) words.push(`--spare-node ${node}`)
  for (const { node, afterStep } of crashes) words.push(`--crash-node ${node}@${afterStep}`)
  return words.join(' ')
}
