// The routes of encryption keys, as rows of the table in routes.ts, and the shapes of their JSON.
// Only a request to install a key contains one; answers name keys by their ids.

import * as v from 'valibot'
import { apiVersion } from '../contract.ts'
import type { Route } from './route.ts'
import { waitQuery } from './shapes.ts'

const names = v.array(v.string())
const id = v.pipe(v.string(), v.description('16 hexadecimal digits'))

const gaps = {
  /** Living members that did not answer. */
  silent: names,
  /** Living members that cannot answer: other memberlist programs. */
  cannotSay: names,
  refused: v.array(v.object({ name: v.string(), reason: v.string() })),
  /** Failed members, which would come back with their old keys. */
  away: names,
}

const keyList = v.object({
  apiVersion: v.literal(apiVersion),
  kind: v.literal('KeyList'),
  keys: v.array(
    v.object({
      id,
      heldBy: names,
      /** Members that encrypt with it. */
      usedBy: names,
      /** Messages that these members encrypted with it since they started; 2³² are safe. */
      messages: v.pipe(v.number(), v.integer()),
    }),
  ),
  ...gaps,
})
export type KeyListJson = v.InferOutput<typeof keyList>

const keyChanged = v.object({
  apiVersion: v.literal(apiVersion),
  kind: v.literal('KeyChanged'),
  id,
  /** Members in the requested state, also if they were in it before. */
  done: names,
  ...gaps,
})
export type KeyChangedJson = v.InferOutput<typeof keyChanged>

export const memberStorage = v.object({
  name: v.string(),
  by: v.picklist(['file', 'listener', 'nobody']),
  /** The file, variable or flag from which an agent has read its keys. */
  source: v.optional(v.string()),
})
export type MemberStorage = v.InferOutput<typeof memberStorage>

const keyStorage = v.object({
  apiVersion: v.literal(apiVersion),
  kind: v.literal('KeyStorage'),
  members: v.array(memberStorage),
})

const givenId = v.pipe(
  v.string(),
  v.description('16 hexadecimal digits'),
  v.regex(/^[0-9a-f]{16}$/, '16 hexadecimal digits expected, as in the answer of GET /v1/keys'),
)
const step = v.strictObject({
  id: givenId,
  /** Goes ahead even if that may cut members off. */
  force: v.optional(v.boolean()),
})

const REFUSALS = ['HEARSAY_KEYS'] as const

export const keyRoutes = {
  keys: {
    method: 'GET',
    path: '/v1/keys',
    scope: 'read',
    asksMembers: true,
    does: 'Asks all members which encryption keys they hold. The answer has ids, not keys.',
    query: waitQuery,
    body: undefined,
    answer: { kind: 'json', shape: keyList },
    errors: REFUSALS,
  },
  keyStorage: {
    method: 'GET',
    path: '/v1/keys/storage',
    scope: 'read',
    asksMembers: true,
    does: 'Asks up to 256 members what has stored the last change of their keys: a key file, a listener of the application, or nobody. Silent members and other programs are missing.',
    query: waitQuery,
    body: undefined,
    answer: { kind: 'json', shape: keyStorage },
    errors: [],
  },
  installKey: {
    method: 'POST',
    path: '/v1/keys/install',
    scope: 'admin',
    asksMembers: true,
    does: 'Gives all members another key, in base64, to decrypt with. The API is not encrypted, so send a key only from the same machine.',
    query: waitQuery,
    body: v.strictObject({
      key: v.pipe(v.string(), v.maxLength(128, 'the text is too long for a key')),
    }),
    answer: { kind: 'json', shape: keyChanged },
    errors: REFUSALS,
  },
  useKey: {
    method: 'POST',
    path: '/v1/keys/use',
    scope: 'admin',
    asksMembers: true,
    does: 'Lets all members encrypt with an installed key. Rejected unless every living member has it.',
    query: waitQuery,
    body: step,
    answer: { kind: 'json', shape: keyChanged },
    errors: REFUSALS,
  },
  removeKey: {
    method: 'POST',
    path: '/v1/keys/remove',
    scope: 'admin',
    asksMembers: true,
    does: 'Removes a key from all members. Rejected while a member may still encrypt with it.',
    query: waitQuery,
    body: step,
    answer: { kind: 'json', shape: keyChanged },
    errors: REFUSALS,
  },
} as const satisfies Readonly<Record<string, Route>>
