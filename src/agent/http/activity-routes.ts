// The routes for topics, requests, jobs and owners of keys.

import * as v from 'valibot'
import { apiVersion } from '../contract.ts'
import { survey } from './activity-shapes.ts'
import type { Route } from './route.ts'
import { eventRequest, finding, waitQuery } from './shapes.ts'

const text = v.string()
const described = (about: string) => v.pipe(text, v.description(about))
const headers = v.optional(v.record(text, text))
const { payload, payloadBase64 } = eventRequest.entries
const name = v.pipe(
  text,
  v.check(
    (given) => !/^hearsay[: ]/.test(given),
    'this name belongs to the library; use one of the application',
  ),
)

const answerOf = <Kind extends string, Entries extends v.ObjectEntries>(
  kind: Kind,
  entries: Entries,
) =>
  ({
    kind: 'json',
    shape: v.object({ apiVersion: v.literal(apiVersion), kind: v.literal(kind), ...entries }),
  }) as const

const MESSAGES = `| kind | further fields |
| --- | --- |
| \`message\` | \`topic\`, \`from\`, \`headers\`, \`sizeBytes\`, \`text\` (null unless it is UTF-8), \`payloadBase64\`. Above 1 MiB, the last two are null. |
| \`gap\` | Messages may be missing: a link broke, the reader has connected again, or it fell behind by 10,000 messages or 8 MiB, counted over the topics of all readers. |

The subscription is in effect when the answer begins, and ends with the connection. It cannot be resumed.`

export const activityRoutes = {
  publish: {
    method: 'POST',
    path: '/v1/messages',
    scope: 'write',
    does: 'Publishes a message on a topic. The answer names the members that took it.',
    query: waitQuery,
    body: v.strictObject({ topic: text, payload, payloadBase64, headers }),
    answer: answerOf('Published', {
      taken: v.array(text),
      failed: v.array(v.object({ name: text, message: text })),
    }),
    errors: ['HEARSAY_CONFIG', 'HEARSAY_TIMEOUT'],
  },
  subscribe: {
    method: 'GET',
    path: '/v1/messages',
    scope: 'write',
    does: 'Subscribes to a topic, as a stream. Needs the token, because publishers then send their messages to this member.',
    query: v.object({ topic: described('the exact name of the topic') }),
    body: undefined,
    answer: { kind: 'stream', about: MESSAGES },
    errors: ['HEARSAY_CONFIG', 'HEARSAY_TIMEOUT', 'too-many-streams'],
  },
  request: {
    method: 'POST',
    path: '/v1/requests',
    scope: 'write',
    does: 'Sends a request to a member, and returns its answer of up to 1 MiB.',
    query: waitQuery,
    body: v.strictObject({ to: text, name, payload, payloadBase64, headers }),
    answer: answerOf('Answer', { from: text, text: v.nullable(text), payloadBase64: text }),
    errors: ['HEARSAY_NO_SUCH_MEMBER', 'HEARSAY_NOT_TAKEN', 'HEARSAY_TIMEOUT', 'HEARSAY_TOO_LARGE'],
  },
  activity: {
    method: 'GET',
    path: '/v1/activity',
    scope: 'read',
    asksMembers: true,
    does: 'Asks up to 256 members for their requests, topics, jobs, locks and queues. `cannotSay` names those that run other programs. `schedules` has the history of each scheduled job, as `jobHistory` gives it, with the failing jobs first. Its times and `atMs`, the time of the answer, are from the clock of the agent. `findings` are those of `doctor` that follow from these reports: the [faults](troubleshooting/faults.md), with the worst first.',
    query: v.object({
      prefix: v.optional(described('only topics, jobs and locks whose names begin with this')),
      ...waitQuery.entries,
    }),
    body: undefined,
    answer: answerOf('Activity', { ...survey.entries, findings: v.optional(v.array(finding)) }),
    errors: [],
  },
  owner: {
    method: 'GET',
    path: '/v1/owners/:key',
    scope: 'read',
    does: 'The member that owns a key.',
    query: v.object({
      tag: v.optional(
        v.pipe(
          described('`key=value`, separated by commas'),
          v.regex(/^[^=,]+=[^,]*(,[^=,]+=[^,]*)*$/, 'key=value expected'),
        ),
      ),
    }),
    body: undefined,
    answer: answerOf('Owner', { key: text, owner: text }),
    errors: ['HEARSAY_NO_SUCH_MEMBER'],
  },
} as const satisfies Readonly<Record<string, Route>>
