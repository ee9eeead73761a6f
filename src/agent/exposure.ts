// Finds the ways in which an agent is open to outsiders, whatever its settings were meant to do.
// Each way is one row. Doctor's findings, the answers of health and info, and a metric use them.

import { readFileSync, statSync } from 'node:fs'
import type { Node } from '../host/api/node-api.ts'
import { broken, warning } from './doctor/findings.ts'
import { isLoopback } from './http/loopback.ts'
import type { Finding } from './http/shapes.ts'

export interface ExposureFacts {
  readonly hasKey: boolean
  readonly acceptsPlaintext: boolean
  readonly sendsPlaintext: boolean
  /** The command line of this process, or of one that started it, contains a key. */
  readonly isKeyListed: boolean
  /** The HTTP API can be reached from other machines. */
  readonly isApiExposed: boolean
  /** Reads of the HTTP API from this machine need no token. */
  readonly hasOpenReads: boolean
  /** The folder of state, if other users can write it. */
  readonly openDataFolder: string | undefined
}

interface ExposureRow {
  readonly applies: (facts: ExposureFacts) => boolean
  readonly check: string
  readonly find: typeof warning
  readonly says: (facts: ExposureFacts) => string
  readonly fix: string
}

const rows = {
  unencrypted: {
    applies: ({ hasKey }) => !hasKey,
    check: 'encryption',
    find: warning,
    says: () => 'plaintext is set: anyone who can reach the port can join, read and forge messages',
    fix: 'give all members a key, as docs/production/security.md shows for a running cluster',
  },
  'plaintext-accepted': {
    applies: ({ hasKey, acceptsPlaintext }) => hasKey && acceptsPlaintext,
    check: 'encryption',
    find: warning,
    says: () =>
      'unencrypted messages are accepted: anyone who can reach the port can join, read and forge messages',
    fix: 'when every member has a key, restart without --no-verify-incoming',
  },
  'plaintext-sent': {
    applies: ({ hasKey, sendsPlaintext }) => hasKey && sendsPlaintext,
    check: 'encryption',
    find: warning,
    says: () => 'this member has a key, but sends unencrypted messages',
    fix: 'when every member has a key, restart without --no-verify-outgoing',
  },
  'key-listed': {
    applies: ({ isKeyListed }) => isKeyListed,
    check: 'key',
    find: warning,
    says: () => 'every user of this machine can read the key in the list of processes',
    fix: 'generate a new key and pass it with --keyring-file',
  },
  'api-exposed': {
    applies: ({ isApiExposed }) => isApiExposed,
    check: 'http',
    find: warning,
    says: () =>
      'other machines can reach the HTTP API, and its token crosses the network unencrypted',
    fix: 'listen on 127.0.0.1 behind a TLS proxy; probes and Prometheus need only --http-metrics',
  },
  'api-open-reads': {
    applies: ({ hasOpenReads }) => hasOpenReads,
    check: 'http',
    find: warning,
    says: () =>
      'every user of this machine, and every visitor of a proxy on it, can read the HTTP API without the token',
    fix: 'remove --no-http-token-for-reads, or tokenForReads: false',
  },
  'data-folder-open': {
    applies: ({ openDataFolder }) => openDataFolder !== undefined,
    check: 'data',
    find: broken,
    says: ({ openDataFolder = '' }) => `other users can change the state in ${openDataFolder}`,
    fix: 'chmod go-w on the folder, and chown it to the user of the agent',
  },
} as const satisfies Readonly<Record<string, ExposureRow>>

export type Exposure = keyof typeof rows

/** The names of all exposures, so that metric labels come from a closed set. */
export const exposureNames = Object.keys(rows) as readonly Exposure[]

/** Reads from the options of a node how it encrypts. */
export function encryptionOf(node: Pick<Node, 'config'>) {
  const { encrypted, verifyIncoming, verifyOutgoing } = node.config()
  const hasKey = encrypted === true
  const [acceptsPlaintext, sendsPlaintext] = [verifyIncoming === false, verifyOutgoing === false]
  const isWhole = hasKey && !acceptsPlaintext && !sendsPlaintext
  return { hasKey, acceptsPlaintext, sendsPlaintext, isWhole }
}

/** Exposure facts that the node itself cannot know. */
export type HostExposure = Pick<ExposureFacts, 'isKeyListed' | 'isApiExposed' | 'hasOpenReads'>

const NOT_OPEN: HostExposure = { isKeyListed: false, isApiExposed: false, hasOpenReads: false }

/** Collects the facts about a node, and adds those of the agent around it. */
export function exposureFactsOf(node: Node, host = NOT_OPEN): ExposureFacts {
  const { dataDir } = node.config()
  const openDataFolder = openFolder(typeof dataDir === 'string' ? dataDir : undefined)
  return { ...host, ...encryptionOf(node), openDataFolder }
}

/** Tells whether other machines can reach the gossip port. */
export const isGossipExposed = ({ bound }: Node): boolean => !isLoopback(bound.replace(/:\d+$/, ''))

/** Returns the exposures that apply now. */
export function exposuresOf(facts: ExposureFacts): readonly Exposure[] {
  return exposureNames.filter((name) => rows[name].applies(facts))
}

/** Returns the exposures as findings. */
export function exposureFindings(facts: ExposureFacts): readonly Finding[] {
  return exposuresOf(facts).map((name) => {
    const { find, check, says, fix }: ExposureRow = rows[name]
    return find(check, says(facts), fix)
  })
}

/** Returns the folder if users other than this one and root can write it. */
export function openFolder(folder: string | undefined): string | undefined {
  const ours = process.getuid?.()
  if (folder === undefined || ours === undefined) return undefined
  try {
    const { mode, uid } = statSync(folder)
    return (mode & 0o022) !== 0 || (uid !== ours && uid !== 0) ? folder : undefined
  } catch {
    return undefined
  }
}

/** Parent processes to check: shells and service managers may have the key in their arguments. */
const ANCESTORS_MAX = 8

/** Tells whether the command line of this process or of a parent contains one of the secrets. */
export function isListed(
  secrets: readonly string[],
  argv: readonly string[] = process.argv,
): boolean {
  const bare = secrets.map((secret) => secret.replace(/=+$/, ''))
  const holds = (text: string) => bare.some((secret) => text.includes(secret))
  return holds(argv.join(' ')) || ancestorLines().some(holds)
}

/** Returns the command lines of the parent processes; only Linux has them as files. */
function ancestorLines(): readonly string[] {
  const lines: string[] = []
  try {
    for (let pid = process.ppid; pid > 0 && lines.length < ANCESTORS_MAX;) {
      lines.push(readFileSync(`/proc/${pid}/cmdline`, 'latin1'))
      pid = Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1] ?? 0)
    }
  } catch {
    // The process has ended, or the system hides its command line from us and thus from others.
  }
  return lines
}
