// Finds environment variables that look like settings of hearsay but are none, and suggests the
// right ones. Ignores those that Kubernetes and Docker set for a service called hearsay.

import { nearest } from '../../host/base/suggest.ts'
import { readKeyText } from '../../node/key-text.ts'
import type { Environment } from '../contract.ts'
import { visible } from '../terminal/text.ts'
import { optionRows } from './rows.ts'

const PREFIX = 'HEARSAY_'
/** Variables beside those of the options. */
const OTHERS = ['HEARSAY_KEY', 'HEARSAY_CONFIG', 'HEARSAY_ADDR', 'HEARSAY_TOKEN']
const KNOWN = [...optionRows.map((row) => row.env), ...OTHERS]
const WORDS = KNOWN.map((name) => name.slice(PREFIX.length))

/** Variables of Kubernetes (`…_SERVICE_HOST`, `…_PORT_7946_TCP_ADDR`) and of Docker's links. */
const MADE_FOR_SERVICES = [
  /_SERVICE_(?:HOST|PORT(?:_\w+)?)$/,
  /_PORT_\d+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|PORT_START|PORT_END|ADDR))?$/,
  /^HEARSAY_ENV_/,
]
const SERVICE_ADDRESS = /^(?:tcp|udp|sctp):\/\//
/** `HEARSAY_NAME` as Docker's links set it: `/web/hearsay`. */
const LINK_NAME = /^\/[^/]+\/[^/]+$/

/** The protection that an unknown variable was probably meant for. */
export type Guard = 'keys' | 'allow' | 'token'

export interface StrayVariable {
  readonly name: string
  /** The variable that the user probably meant, if one is near. */
  readonly meant: string | undefined
  /** Set if the variable was meant to protect the agent. */
  readonly guard: Guard | undefined
}

/** Describes an unknown variable in a sentence. */
export function sentenceOn({ name, meant }: StrayVariable): string {
  const near = meant === undefined ? '' : `; did you mean ${meant}?`
  return `${visible(name)}: unknown variable${near}`
}

/** Returns the variables without a name that a container platform has set. */
export function settingsIn(env: Environment): Environment {
  const isLinked = SERVICE_ADDRESS.test(env.HEARSAY_PORT ?? '')
  if (!isLinked || !LINK_NAME.test(env.HEARSAY_NAME ?? '')) return env
  return { ...env, HEARSAY_NAME: undefined }
}

/** Finds variables that would be ignored silently. */
export function strayVariables(env: Environment, platform: NodeJS.Platform): StrayVariable[] {
  return Object.entries(env).flatMap(([name, value = '']) => {
    // Windows ignores upper and lower case in these names.
    const isKnown = KNOWN.includes(platform === 'win32' ? name.toUpperCase() : name)
    if (isKnown || isMadeForService(name, value)) return []
    const word = wordOf(name)
    return word === undefined ? [] : [strayOf(name, word, value)]
  })
}

function isMadeForService(name: string, value: string): boolean {
  if (name.endsWith('_PORT') && SERVICE_ADDRESS.test(value)) return true
  return MADE_FOR_SERVICES.some((pattern) => pattern.test(name))
}

/** Returns the name after the prefix. A mistyped prefix counts only before a known setting. */
function wordOf(name: string): string | undefined {
  const upper = name.toUpperCase().replaceAll('-', '_')
  if (upper.startsWith(PREFIX)) return upper.slice(PREFIX.length)
  const at = upper.indexOf('_')
  const word = upper.slice(at + 1)
  return nearest(upper.slice(0, at + 1), [PREFIX]) === PREFIX && WORDS.includes(word)
    ? word
    : undefined
}

function strayOf(name: string, word: string, value: string): StrayVariable {
  const near = WORDS.includes(word) ? word : (nearest(word, WORDS) ?? partOf(word))
  const guard = guardOf(word) ?? guardOf(near ?? '')
  const meant = guard === undefined ? near : wordFor(guard, value)
  return { name, meant: meant === undefined ? undefined : `${PREFIX}${meant}`, guard }
}

/** Returns the variable for such a value. */
function wordFor(guard: Guard, value: string): string {
  if (guard === 'allow') return 'ALLOW'
  if (guard === 'token') return 'HTTP_TOKEN_FILE'
  return value.split(',').some((part) => readKeyText(part).ok) ? 'KEY' : 'KEYRING_FILE'
}

/** Finds a setting by part of the name: `BIND_IP` means `BIND`, and `NODE_NAME` means `NAME`. */
function partOf(word: string): string | undefined {
  return WORDS.find((one) => word.startsWith(one) || word.endsWith(`_${one}`))
}

function guardOf(word: string): Guard | undefined {
  const parts = word.split('_')
  return parts.map((part) => GUARD_BY_WORD.get(part)).find((guard) => guard !== undefined)
}

const GUARD_BY_WORD = new Map<string, Guard>([
  ...['KEY', 'KEYS', 'KEYRING', 'KEYFILE', 'ENCRYPT', 'ENCRYPTION', 'SECRET', 'PASSWORD'].map(
    (word) => [word, 'keys'] as const,
  ),
  ...['ALLOW', 'ALLOWED', 'CIDR', 'CIDRS'].map((word) => [word, 'allow'] as const),
  ...['TOKEN', 'TOKENS', 'TOKENFILE'].map((word) => [word, 'token'] as const),
])
