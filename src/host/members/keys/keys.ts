// Changes the encryption keys of the whole cluster, one step at a time. Before a step that could
// cut members off, it asks all of them, and refuses if one would be cut off.
//
// A key is installed, then used, then removed. Each call first reads all keyrings, and then takes one
// of these steps. Invariant: without `force`, `use` begins only if each living member has the key, and
// `remove` only if none encrypts with it. Members change at different moments, so one of them would
// otherwise receive packets that it cannot decrypt.

import { HearsayError, type KeyAnswer, type Millis } from '../../../core/index.ts'
import { KEY_ID_BYTES, keyProblem } from '../../../core/wire/index.ts'
import type { KeyChanged, KeyGaps, KeyOptions, KeyState, NodeKeys } from '../../api/keys-api.ts'
import type { Waiting } from '../../api/waiting-api.ts'
import { checkFunction, checkWaiting, configError, readFlag } from '../../base/arguments.ts'
import { checkNames } from '../../base/option-names.ts'
import { KEY_STORAGE_REQUEST, type KeyStorage } from './key-storage.ts'
import { KeySurvey, type SurveyParts } from './key-survey.ts'

/** Reads a key of 16, 24 or 32 bytes from text, or returns the problem with it. */
export type ReadKey = (
  text: string,
) =>
  | { readonly ok: true; readonly key: Uint8Array }
  | { readonly ok: false; readonly problem: string }

export interface KeysParts extends SurveyParts {
  readonly hub: {
    onKeys(listener: (keyring: readonly Uint8Array[]) => void): () => void
    readonly hasKeyListeners: boolean
  }
  readonly onRequest: (name: string, answer: () => KeyStorage) => unknown
  readonly readKey: ReadKey | undefined
}

/** The default time for a whole call. */
const TIMEOUT_MS = 5_000
/** In slow networks, the default time is long enough for this many rounds. */
const ROUNDS = 5
const NO_KEY = new Uint8Array(0)

type Step = 'install' | 'use' | 'remove'

/** How the answer of a member is judged in a step with the key `id`. */
interface Rules {
  readonly isDone: (answer: KeyAnswer, id: string) => boolean
  /** Why this member cannot take the step, or would be cut off by it; undefined if neither. */
  readonly obstacle: (answer: KeyAnswer, id: string) => string | undefined
}

const RULES: Readonly<Record<Step, Rules>> = {
  install: {
    isDone: ({ held }, id) => held.includes(id),
    obstacle: () => undefined,
  },
  use: {
    isDone: ({ held }, id) => held[0] === id,
    obstacle: ({ held }, id) => (held.includes(id) ? undefined : 'does not have the key'),
  },
  remove: {
    isDone: ({ held }, id) => !held.includes(id),
    obstacle: ({ held }, id) => (held[0] === id ? 'still encrypts with the key' : undefined),
  },
}

/** Creates `node.keys`. */
export function keysOf(parts: KeysParts): NodeKeys {
  const { hub, readKey } = parts
  parts.onRequest(KEY_STORAGE_REQUEST, () => ({ by: hub.hasKeyListeners ? 'listener' : 'nobody' }))
  return {
    async list(options = {}) {
      checkNames('keys', options)
      const survey = new KeySurvey(parts)
      await look(survey, NO_KEY, timesOf(parts, options))
      const { answers } = survey
      return { keys: statesOf(answers), ...survey.gaps(refusalsOf(answers, () => undefined)) }
    },
    async install(key, options = {}) {
      checkNames('keys', options)
      return await take(parts, 'install', keyOf(key, readKey), options)
    },
    async use(key, options = {}) {
      checkNames('keyStep', options)
      return await take(parts, 'use', keyOrId(key, readKey), options)
    },
    async remove(key, options = {}) {
      checkNames('keyStep', options)
      return await take(parts, 'remove', keyOrId(key, readKey), options)
    },
    onChange(listener) {
      checkFunction('listener', listener)
      return hub.onKeys(listener)
    },
  }
}

// ---- steps --------------------------------------------------------------------------------

interface Times {
  /** When members that have not answered count as silent, before anything is changed. */
  readonly lookedMs: Millis
  readonly endMs: Millis
  readonly signal: AbortSignal | undefined
}

function timesOf({ clock, roundMs }: KeysParts, options: Waiting): Times {
  checkWaiting(options)
  const { signal, timeoutMs = Math.max(TIMEOUT_MS, ROUNDS * 2 * roundMs) } = options
  const startMs = clock.now()
  return { lookedMs: startMs + timeoutMs / 2, endMs: startMs + timeoutMs, signal }
}

/** Asks all members for their keyrings, without changing any. */
function look(
  survey: KeySurvey,
  key: Uint8Array,
  { lookedMs: endMs, signal }: Times,
): Promise<void> {
  return survey.ask({ action: 'look', key, endMs, signal }, () => true)
}

async function take(
  parts: KeysParts,
  action: Step,
  key: Uint8Array,
  options: KeyOptions,
): Promise<KeyChanged> {
  const isForced = readFlag('force', options)
  const times = timesOf(parts, options)
  const survey = new KeySurvey(parts)
  await look(survey, key, times)
  const { id } = survey
  const { isDone, obstacle } = RULES[action]
  const why = (answer: KeyAnswer) => obstacle(answer, id)
  if (action === 'use') refuseUnknown(survey)
  if (action !== 'install' && !isForced) {
    refuseIfCutOff(survey, action, refusalsOf(survey.answers, why))
  }
  const { endMs, signal } = times
  const named = action === 'install' ? key : idBytes(id)
  await survey.ask({ action, key: named, endMs, signal }, (answer) => {
    return isDone(answer, id) || problemOf(answer) !== undefined || why(answer) !== undefined
  })
  const { answers } = survey
  const done = answers.filter((answer) => isDone(answer, id)).map(({ name }) => name)
  const others = answers.filter((answer) => !isDone(answer, id))
  return { id, done, ...survey.gaps(refusalsOf(others, why)) }
}

function refuseUnknown({ answers, id }: KeySurvey): void {
  if (answers.some(({ held }) => held.includes(id))) return
  throw refusal(`use: no member has the key ${id}; install it first`)
}

function refuseIfCutOff(survey: KeySurvey, action: Step, refused: KeyGaps['refused']): void {
  const { silent, cannotSay } = survey.gaps(refused)
  const problems = [
    ...refused.map(({ name, reason }) => `${name} ${reason}`),
    ...silent.map((name) => `${name} did not answer`),
    ...cannotSay.map((name) => `${name} does not support questions about keys`),
  ]
  if (problems.length === 0) return
  const shown = problems.slice(0, NAMED_MAX).join(', ')
  const more = problems.length > NAMED_MAX ? `, and ${problems.length - NAMED_MAX} more` : ''
  const next = action === 'use' ? 'install the key there first' : 'use another key there first'
  const message = `${action}: this could cut members off: ${shown}${more}; ${next}, or use force`
  throw refusal(message, problems)
}

const NAMED_MAX = 10

function refusal(message: string, problems: readonly string[] = [message]): HearsayError {
  return new HearsayError('HEARSAY_KEYS', message, { problems })
}

// ---- answers ------------------------------------------------------------------------------

const PROBLEM_TEXT = {
  full: 'has 8 keys, which is the limit; remove an unused one',
  open: 'sends or accepts plaintext; switch verifyIncoming and verifyOutgoing on',
  invalid: 'does not accept the key',
} as const

const problemOf = ({ problem }: KeyAnswer) => problem && PROBLEM_TEXT[problem]

function refusalsOf(
  answers: readonly KeyAnswer[],
  why: (answer: KeyAnswer) => string | undefined,
): KeyGaps['refused'] {
  return answers.flatMap((answer) => {
    const reason = problemOf(answer) ?? why(answer)
    return reason === undefined ? [] : [{ name: answer.name, reason }]
  })
}

/** Each key with its holders, the one that most members use first. */
function statesOf(answers: readonly KeyAnswer[]): readonly KeyState[] {
  const ids = [...new Set(answers.flatMap(({ held }) => held))]
  const states = ids.map((id) => {
    const users = answers.filter(({ held }) => held[0] === id)
    return {
      id,
      heldBy: answers.filter(({ held }) => held.includes(id)).map(({ name }) => name),
      usedBy: users.map(({ name }) => name),
      messages: users.reduce((sum, { sealed }) => sum + sealed, 0),
    }
  })
  return states.sort((one, other) => other.usedBy.length - one.usedBy.length)
}

// ---- keys as given ------------------------------------------------------------------------

/** Reads a key. An error never contains the key, because it may end up in a log. */
function keyOf(key: unknown, readKey: ReadKey | undefined): Uint8Array {
  if (key instanceof Uint8Array) return checked(key.slice())
  if (typeof key !== 'string' || readKey === undefined) {
    throw configError(
      readKey === undefined ? 'key: bytes expected' : 'key: base64 text or bytes expected',
    )
  }
  const reading = readKey(key)
  if (reading.ok) return checked(reading.key)
  throw configError(`key: ${reading.problem}`)
}

function checked(key: Uint8Array): Uint8Array {
  const problem = keyProblem(key)
  if (problem !== undefined) throw configError(`key: ${problem}`)
  return key
}

function keyOrId(key: unknown, readKey: ReadKey | undefined): Uint8Array {
  if (typeof key !== 'string' || !/^[0-9a-f]{16}$/i.test(key)) return keyOf(key, readKey)
  return idBytes(key)
}

function idBytes(id: string): Uint8Array {
  return Uint8Array.from({ length: KEY_ID_BYTES }, (_, at) =>
    Number.parseInt(id.slice(2 * at, 2 * at + 2), 16),
  )
}
