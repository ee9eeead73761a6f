// Makes the name of a node that has none from the name of its host, in the characters that a name
// may have. Two hosts get two names, and a host gets the same one at each start, unless it
// is a nameless worker.

import type { Address } from '../core/index.ts'
import { ipKind } from './address-text.ts'
import { nodeCrypto } from './builtins.ts'
import type { Plan } from './plan.ts'
import { DEFAULT_PORT } from './transport.ts'

/** Leaves room for a digest and a port within the 128 characters of a name. */
const LENGTH_MAX = 110
/** Host names that machines have by default. */
const NAMELESS = /^(?:|\(none\)|localhost(?:\.localdomain)?)$/i
/** Characters that a name cannot have but that tell hosts apart, unlike punctuation and spaces. */
const LOST = /(?!\p{ASCII})[^\p{P}\p{Z}]/u

/**
 * Returns the host's name, followed by the port unless that is the default. For a machine without a
 * name of its own it adds the advertised address, unless only this machine can dial that.
 */
export function defaultName(host: string, port: number, advertise?: Address): string {
  const isShared = advertise !== undefined && ipKind(advertise.ip) !== 'loopback'
  const address = isShared && NAMELESS.test(host) ? [advertise.host.replaceAll(':', '-')] : []
  // Linux reports this if no name was ever set.
  const part = host === '(none)' ? 'node' : hostPart(host)
  return [part, ...address, ...(port === DEFAULT_PORT ? [] : [port])].join('-')
}

/**
 * Workers behind NAT may have the same host name and the same inner address, and members tell workers
 * apart by name and address. So a worker on a nameless host that has chosen neither gets a random name,
 * and a port that the system picks. If two get the same port, members see two names and log that.
 */
export function withOwnIdentity(plan: Plan, host: string): Plan {
  const { name, bind, advertise, core } = plan
  const isChosen = [name, bind.port, advertise.host, advertise.port].some(
    (one) => one !== undefined,
  )
  const isOpen = [undefined, '0.0.0.0', '::'].includes(bind.host)
  if (core.outboundOnly !== true || isChosen || !isOpen || !NAMELESS.test(host)) return plan
  const letters = nodeCrypto().randomBytes(6).toString('hex')
  return { ...plan, name: `worker-${letters}`, bind: { ...bind, port: 0 } }
}

function hostPart(host: string): string {
  const plain = hyphenated(host)
  const hasWord = /[A-Za-z0-9]/.test(plain)
  if (hasWord && !LOST.test(host) && plain.length <= LENGTH_MAX) return plain
  if (host === '') return 'node'
  // `Büro` becomes `Buro`; the digest of the whole name keeps it distinct.
  const letters = hyphenated(host.normalize('NFKD').replaceAll(/\p{M}/gu, ''))
  const readable = letters.slice(0, LENGTH_MAX - 10).replaceAll(/^[._-]+|[._-]+$/g, '')
  const parts = /[A-Za-z]/.test(readable) ? [readable] : ['node', readable]
  const digest = nodeCrypto().createHash('sha256').update(host).digest('hex').slice(0, 8)
  return [...parts, digest].filter((part) => part !== '').join('-')
}

const hyphenated = (text: string) => text.replaceAll(/[^A-Za-z0-9._-]+/g, '-')
