// Schemas of the JSON that the agent receives and sends. Handlers have their types, clients check
// answers with them, and docs/http-api.md is generated from them. Times are RFC 3339 with
// milliseconds; durations are numbers of milliseconds with the unit in the name.

import * as v from 'valibot'
import { trimList } from '../../host/base/lists.ts'
import { eventKinds, statuses } from '../choices.ts'
import { apiVersion, WAIT_MS_MAX } from '../contract.ts'

const text = v.string()
const count = v.pipe(v.number(), v.integer())
const ms = v.number()
const timeText = v.pipe(v.string(), v.description('time'))
const names = v.array(text)
const version = v.literal(apiVersion)

/** A text of 1 to `max` characters, with readable error messages. */
const filled = (max: number) =>
  v.pipe(
    v.string(),
    v.minLength(1, 'must not be empty'),
    v.maxLength(max, `at most ${max} characters expected`),
  )

export const member = v.object({
  name: text,
  address: text,
  host: text,
  port: count,
  status: v.picklist(statuses),
  incarnation: count,
  tags: v.record(v.string(), v.string()),
  /** PMin, PMax, PCur, DMin, DMax, DCur. */
  versions: v.array(count),
  hearsay: v.boolean(),
  self: v.boolean(),
  since: timeText,
  rttMs: v.nullable(ms),
  /** Phi accrual value of the silence of its state loop; null without `stateBeat`. */
  phi: v.nullable(v.number()),
  seen: v.nullable(timeText),
  suspicion: v.nullable(v.object({ remainingMs: ms, confirmations: count, needed: count })),
})
export type MemberJson = v.InferOutput<typeof member>

export const memberList = v.object({
  apiVersion: version,
  kind: v.literal('MemberList'),
  at: timeText,
  seenBy: text,
  members: v.array(member),
})

export const oneMember = v.object({
  apiVersion: version,
  kind: v.literal('Member'),
  at: timeText,
  seenBy: text,
  member,
})

export const evidence = v.looseObject({ at: timeText, by: text, kind: text, text })

export const why = v.object({
  apiVersion: version,
  kind: v.literal('Why'),
  at: timeText,
  seenBy: text,
  member,
  verdict: text,
  evidence: v.array(evidence),
  advice: text,
})
export type WhyJson = v.InferOutput<typeof why>

export const probe = v.object({
  apiVersion: version,
  kind: v.literal('Probe'),
  status: v.literal('ok'),
})

export const health = v.object({
  apiVersion: version,
  kind: v.literal('Health'),
  /** `leaving` as soon as the agent was asked to end. */
  status: v.picklist(['ok', 'leaving']),
  /** True if the agent has joined, or found no other node to join. */
  ready: v.boolean(),
  /** This field and the following ones need the token. */
  name: v.optional(text),
  /** All gossip is encrypted, in both directions. */
  encrypted: v.optional(v.boolean()),
  /** The ways in which the agent is open to outsiders; `hearsay doctor` explains them. */
  exposed: v.optional(v.array(text)),
  /** Lifeguard's own-health score; 0 is healthy. */
  healthScore: v.optional(v.number()),
  members: v.optional(v.object({ alive: count, suspect: count, failed: count, left: count })),
})

export const info = v.object({
  apiVersion: version,
  kind: v.literal('Info'),
  name: text,
  address: text,
  /** Why the node advertises this address, and which others it could have chosen. */
  addressReason: v.optional(text),
  bound: text,
  url: text,
  pid: count,
  version: text,
  node: text,
  startedAt: timeText,
  uptimeMs: ms,
  /** All gossip is encrypted, in both directions. */
  encrypted: v.boolean(),
  /** The ways in which the agent is open to outsiders; `hearsay doctor` explains them. */
  exposed: v.array(text),
  label: text,
  profile: text,
  application: text,
  strict: v.boolean(),
  detection: v.object({ members: count, killedMs: v.optional(ms), usualMs: ms, worstMs: ms }),
  config: v.array(
    v.object({
      key: text,
      value: v.union([v.string(), v.number(), v.boolean(), v.array(text), v.record(text, text)]),
      initial: text,
      origin: v.picklist(['flag', 'environment', 'file', 'default']),
    }),
  ),
})
export type InfoJson = v.InferOutput<typeof info>

export const joinRequest = v.strictObject({
  addresses: v.pipe(
    v.array(filled(512)),
    v.minLength(1, 'at least one expected'),
    v.maxLength(64, 'at most 64 expected'),
  ),
  timeoutMs: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(WAIT_MS_MAX))),
})

export const joined = v.object({
  apiVersion: version,
  kind: v.literal('Joined'),
  reached: names,
  failures: v.array(v.object({ seed: text, address: text, reason: text, detail: text })),
})
export type JoinedJson = v.InferOutput<typeof joined>

export const nothing = v.strictObject({})

export const done = v.object({ apiVersion: version, kind: v.literal('Done'), name: text })

export const removeQuery = v.object({
  all: v.optional(
    v.pipe(
      v.picklist(['true', 'false'], 'true or false expected'),
      v.description('with `true` every living member removes it too'),
    ),
  ),
})

/** The members by their answer to a removal. Those that did not know the name are left out. */
const removedAt = v.object({
  removed: v.array(text),
  /** They take it for alive or suspect, and keep it. */
  alive: v.array(text),
  silent: v.array(text),
})
export type RemovedAt = v.InferOutput<typeof removedAt>

export const removed = v.object({ ...done.entries, at: v.optional(removedAt) })

export const eventRequest = v.strictObject({
  name: filled(256),
  /** The payload as text; `payloadBase64` takes bytes. */
  payload: v.optional(v.string()),
  payloadBase64: v.optional(v.pipe(v.string(), v.base64())),
  coalesce: v.optional(v.boolean()),
})

export const eventSent = v.object({
  apiVersion: version,
  kind: v.literal('EventSent'),
  id: text,
  name: text,
})

export const figures = v.object({
  apiVersion: version,
  kind: v.literal('Figures'),
  seenBy: text,
  /** Values have the names of `/v1/metrics`, without labels. */
  samples: v.array(v.object({ at: timeText, values: v.record(text, v.number()) })),
})

const oneCase = v.object({
  name: text,
  /** `answered` means a false alarm, or a quick restart. */
  state: v.picklist(['open', 'answered', 'confirmed']),
  since: timeText,
  /** When the state last changed. */
  at: timeText,
})
export type CaseJson = v.InferOutput<typeof oneCase>

export const caseList = v.object({
  apiVersion: version,
  kind: v.literal('CaseList'),
  seenBy: text,
  cases: v.array(oneCase),
})

export const coverage = v.object({
  apiVersion: version,
  kind: v.literal('Coverage'),
  id: text,
  heard: v.array(
    v.object({ name: text, from: text, at: timeText, atMs: ms, hops: v.nullable(count) }),
  ),
  missing: names,
  silent: names,
  cannotSay: names,
})
export type CoverageJson = v.InferOutput<typeof coverage>

export const views = v.object({
  apiVersion: version,
  kind: v.literal('Views'),
  self: v.object({ name: text, checksum: text }),
  groups: v.array(v.object({ checksum: text, members: names, alive: count })),
  disagreements: v.array(v.object({ at: text, about: text, ours: text, theirs: text })),
  silent: names,
  cannotSay: names,
})
export type ViewsJson = v.InferOutput<typeof views>

export const severities = ['error', 'warning', 'note', 'ok'] as const

export const finding = v.object({
  severity: v.picklist(severities),
  check: text,
  message: text,
  /** The next step; empty if all is well. */
  fix: text,
  /** The page of the manual about this fault, as a path in the package. */
  page: v.optional(text),
})
export type Finding = v.InferOutput<typeof finding>

export const checks = v.object({
  apiVersion: version,
  kind: v.literal('Checks'),
  name: text,
  findings: v.array(finding),
})

/** One item of the stream; further fields depend on the kind. */
export const streamItem = v.looseObject({ apiVersion: version, kind: text, at: timeText })
export type StreamItem = v.InferOutput<typeof streamItem>

export const failure = v.object({ error: v.object({ code: text, message: text }) })

// ---- queries ----------------------------------------------------------------------

/** Describes `timeoutMs` of every route. */
export const WAIT_ABOUT =
  'longest wait for other members in milliseconds, 1 to 60000; a write stays in effect after a timeout'

const waitText = v.pipe(
  v.string(),
  v.description(WAIT_ABOUT),
  v.regex(/^\d{1,5}$/),
  v.transform(Number),
  v.minValue(1),
  v.maxValue(WAIT_MS_MAX),
)

/** Refuses unknown words: a mistyped filter would match nothing and give an empty answer. */
const ofThese = (words: readonly string[]) =>
  v.check<string, string>(
    (list) => trimList(list.split(',')).every((word) => words.includes(word)),
    `${words.join(', ')} expected, separated by commas`,
  )

export const waitQuery = v.object({ timeoutMs: v.optional(waitText) })

export const memberQuery = v.object({
  status: v.optional(
    v.pipe(
      v.string(),
      v.description('`alive`, `suspect`, `failed`, `left`; separated by commas'),
      ofThese(statuses),
    ),
  ),
  tag: v.optional(v.pipe(v.string(), v.description('`key=value`, separated by commas'))),
  name: v.optional(v.pipe(v.string(), v.description('exact name'))),
})

export const streamQuery = v.object({
  kinds: v.optional(
    v.pipe(v.string(), v.description('kinds, separated by commas'), ofThese(eventKinds)),
  ),
  after: v.optional(
    v.pipe(v.string(), v.description('the last id, if you cannot send `Last-Event-ID`')),
  ),
  last: v.optional(
    v.pipe(
      v.string(),
      v.description('begins with this number of past events, 1 to 1000'),
      v.regex(/^([1-9]\d{0,2}|1000)$/, 'last: 1 to 1000 expected'),
    ),
  ),
})

export const noQuery = v.object({})
