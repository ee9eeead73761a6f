// Every option of `hearsay agent` as a row: its key in the configuration file, its flag, its
// environment variable, its type and its help. The rows of protocol options come from the core's
// option table. Flags, the schema of the file, `info` and docs/configuration.md are made from these
// rows.

import { type OptionName, optionTable } from '../../core/contract/config.ts'
import { durationText } from '../terminal/time.ts'

export type OptionKind =
  | { readonly kind: 'text' }
  /** A text that may contain anything, even quotes or white space at its ends. */
  | { readonly kind: 'free' }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  /** Several texts: the flag repeats, the environment separates by commas. */
  | { readonly kind: 'list' }
  /** `key=value` pairs; an object in the file. */
  | { readonly kind: 'pairs' }
  | { readonly kind: 'duration'; readonly min: number; readonly max: number }
  | { readonly kind: 'number'; readonly min: number; readonly max: number }
  | { readonly kind: 'flag'; readonly initial: boolean }

export interface OptionRow {
  /** The key in the configuration file; `probeInterval`. */
  readonly key: string
  /** `--probe-interval`. */
  readonly flag: string
  /** `HEARSAY_PROBE_INTERVAL`. */
  readonly env: string
  readonly type: OptionKind
  readonly section: 'identity' | 'agent' | 'protocol'
  readonly help: string
  /** The default, in words for people. */
  readonly initial: string
  /** Protects the agent, so that an empty value is an error and never means "none". */
  readonly guards: boolean
  /** The name of the core's option, for protocol rows. */
  readonly tunable: OptionName | undefined
}

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'silent'] as const

/** The options with `guards`. Keys are missing here, since keys.ts checks that there are some. */
const GUARDS: readonly string[] = ['allow', 'httpTokenFile']

const text: OptionKind = { kind: 'text' }
const free: OptionKind = { kind: 'free' }
const list: OptionKind = { kind: 'list' }
const off: OptionKind = { kind: 'flag', initial: false }
const choice = (...choices: readonly string[]): OptionKind => ({ kind: 'choice', choices })

const identityRows: readonly OptionRow[] = [
  row('name', text, 'Unique in the cluster: 1 to 128 of A–Z a–z 0–9 . _ -', 'the host name'),
  row(
    'bind',
    text,
    'Address and port for gossip, UDP and TCP.',
    '0.0.0.0:7946, or the next free; without a key 127.0.0.1',
  ),
  row(
    'advertise',
    text,
    'Address and port at which other members reach this one.',
    'a specific bind address, or the one that reaches the seeds',
  ),
  row('label', free, 'Name of the cluster; packets with another label are dropped.', 'none'),
  row(
    'join',
    list,
    'Members to join: host, host:port, dns:name, srv:name. Tries never end.',
    'none',
  ),
  row(
    'aloneAfter',
    { kind: 'duration', min: 0, max: 600_000 },
    'Become ready alone if no member is found in this time; for the first instance.',
    'never',
  ),
  row(
    'splitBrain',
    choice('allow'),
    'Let each side of a partition grant locks and jobs. Agents vote too, so set it on all members or on none.',
    'one holder',
  ),
  row(
    'tags',
    { kind: 'pairs' },
    'Metadata of this member that all other members see.',
    'none',
    'tag',
  ),
  row(
    'keyringFile',
    free,
    'File with base64 keys, one per line; the first encrypts.',
    'an automatic key, on loopback only',
  ),
  row('plaintext', off, 'Run without a key, so that anyone who reaches the port can join.', 'off'),
  row('profile', choice('lan', 'wan', 'local'), 'Set of protocol defaults.', 'lan'),
  row(
    'application',
    choice('memberlist', 'serf'),
    'The Go program to be compatible with.',
    'memberlist',
  ),
  row(
    'allow',
    list,
    'Networks (CIDR) to accept; members and messages from other addresses are ignored.',
    'all',
  ),
  row(
    'dataDir',
    free,
    'Folder that keeps the state of this member across restarts; needs a name.',
    'in the state folder of the user',
  ),
  row(
    'durability',
    choice('none', 'async', 'fsync'),
    'When a write reaches the data folder: never, within a second, or before it succeeds.',
    'async',
  ),
  row(
    'leaveTimeout',
    { kind: 'duration', min: 0, max: 600_000 },
    'Time limit for leaving the cluster.',
    '5s',
  ),
]

const agentRows: readonly OptionRow[] = [
  row('http', text, 'Address of the HTTP API, or `off`.', '127.0.0.1:7980, or the next free'),
  row(
    'httpNames',
    list,
    'Host names, such as that of a proxy, at which the HTTP API answers too.',
    'none',
    'http-name',
  ),
  row(
    'httpTokenFile',
    free,
    'File with the API token; created if missing, mode 0600.',
    'a new token',
  ),
  row(
    'httpTokenForReads',
    { kind: 'flag', initial: true },
    'Require the token for reads from this machine too.',
    'on',
  ),
  row(
    'httpMetrics',
    text,
    'Address and port that serve only the probes and the metrics, without the token.',
    'none',
  ),
  row(
    'insecureHttp',
    off,
    'Allow the HTTP API on other addresses than loopback, without TLS.',
    'off',
  ),
  row('logLevel', choice(...logLevels), 'Minimum level of log lines.', 'info'),
  row('logFormat', choice('text', 'json'), 'Format of log lines.', 'text on a terminal, else json'),
  row(
    'dev',
    off,
    'For trials: uses loopback only, and joins the agents and programs of this machine that have the same --label.',
    'off',
  ),
  row('ui', off, 'Also serve web pages that show the cluster.', 'off'),
  row('uiWrite', off, 'Like --ui, and browsers with the token may make changes.', 'off'),
]

/** All rows, in the order of help and documentation. */
export const optionRows: readonly OptionRow[] = [
  ...identityRows,
  ...agentRows.map((entry): OptionRow => ({ ...entry, section: 'agent' })),
  ...tunableNames().map(tunableRow),
]

function tunableNames(): readonly OptionName[] {
  return Object.keys(optionTable).filter((name): name is OptionName => name in optionTable)
}

function tunableRow(name: OptionName): OptionRow {
  const source = optionTable[name]
  const key = name.replace(/Ms$/, '')
  const base = row(key, tunableType(name), source.help, tunableInitial(name))
  return { ...base, section: 'protocol', tunable: name }
}

function tunableType(name: OptionName): OptionKind {
  const source = optionTable[name]
  if (source.kind === 'flag') return { kind: 'flag', initial: source.initial }
  const kind = source.unit === 'ms' ? 'duration' : 'number'
  return { kind, min: source.min, max: source.max }
}

function tunableInitial(name: OptionName): string {
  const source = optionTable[name]
  if (source.kind === 'flag') return source.initial ? 'on' : 'off'
  const show = (value: number) => (source.unit === 'ms' ? durationText(value) : String(value))
  const { lan, wan, local } = source
  if (lan === wan && lan === local) return show(lan)
  return `lan ${show(lan)}, wan ${show(wan)}, local ${show(local)}`
}

function row(
  key: string,
  type: OptionKind,
  help: string,
  initial: string,
  flagName = kebab(key),
): OptionRow {
  const env = `HEARSAY_${kebab(key).replaceAll('-', '_').toUpperCase()}`
  const flag = `--${flagName}`
  const guards = GUARDS.includes(key)
  return { key, flag, env, type, section: 'identity', help, initial, guards, tunable: undefined }
}

function kebab(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}
