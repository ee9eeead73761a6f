// The routes of replicated state, as rows of the table in routes.ts.

import type { Route } from './route.ts'
import { noQuery } from './shapes.ts'
import * as shapes from './state-shapes.ts'

const CHANGES = `| kind | further fields |
| --- | --- |
| \`state-set\` | \`node\`, \`key\`, \`version\`, \`sizeBytes\`, \`text\`, \`valueBase64\`, \`expires\` |
| \`state-delete\`, \`state-expire\` | \`node\`, \`key\` |
| \`shared-set\` | \`map\`, \`key\`, \`sizeBytes\`, \`text\`, \`valueBase64\`, \`writer\`, \`written\`, \`slots\`, \`expires\`, \`lease\` |
| \`shared-delete\`, \`shared-expire\` | \`map\`, \`key\` |
| \`gap\` | \`missed\`: how many changes are missing. Read the keys again. |

Without \`node\` and \`map\`, the stream has the own keys of all alive and suspect members. A member that fails or leaves gets
a \`state-delete\` for each key, and a \`state-set\` if it returns.

If a key changes several times at once, only the last change is sent. With \`initial=true\` the stream begins with
the existing keys again if it is resumed after a gap.`

const WRITES = [
  'HEARSAY_TOO_LARGE',
  'HEARSAY_NO_ROOM',
  'HEARSAY_NOT_SHARING',
  'HEARSAY_DISK_FAILED',
  'HEARSAY_CLOCK_AHEAD',
  'HEARSAY_TIMEOUT',
] as const

export const stateRoutes = {
  stateKeys: {
    method: 'GET',
    path: '/v1/state/keys',
    scope: 'read',
    does: 'The own keys of all alive and suspect members, without their values, sorted by member and key.',
    query: shapes.listQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.stateKeyList },
    errors: ['HEARSAY_TIMEOUT'],
  },
  nodeKeys: {
    method: 'GET',
    path: '/v1/state/nodes/:node/keys',
    scope: 'read',
    does: 'The own keys of one member, even if it is gone.',
    query: shapes.listQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.stateKeyList },
    errors: ['HEARSAY_NO_SUCH_MEMBER', 'HEARSAY_TIMEOUT'],
  },
  nodeKey: {
    method: 'GET',
    path: '/v1/state/nodes/:node/keys/:key',
    scope: 'read',
    does: 'One own key of a member.',
    query: shapes.syncQuery,
    body: undefined,
    answer: { kind: 'value', shape: shapes.stateKey },
    errors: ['HEARSAY_NO_SUCH_MEMBER', 'no-such-key', 'not-acceptable', 'HEARSAY_TIMEOUT'],
  },
  ownKeys: {
    method: 'GET',
    path: '/v1/state/own/keys',
    scope: 'read',
    does: "The agent's own keys.",
    query: shapes.listQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.stateKeyList },
    errors: ['HEARSAY_TIMEOUT'],
  },
  ownKey: {
    method: 'GET',
    path: '/v1/state/own/keys/:key',
    scope: 'read',
    does: "One of the agent's own keys.",
    query: noQuery,
    body: undefined,
    answer: { kind: 'value', shape: shapes.stateKey },
    errors: ['no-such-key', 'not-acceptable'],
  },
  setOwnKey: {
    method: 'PUT',
    path: '/v1/state/own/keys/:key',
    scope: 'write',
    does: "Sets one of the agent's own keys and sends it to all members.",
    query: shapes.writeQuery,
    body: 'value',
    answer: { kind: 'json', shape: shapes.stateWritten },
    errors: WRITES,
  },
  deleteOwnKey: {
    method: 'DELETE',
    path: '/v1/state/own/keys/:key',
    scope: 'write',
    does: "Deletes one of the agent's own keys.",
    query: shapes.acksQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.stateDeleted },
    errors: ['no-such-key', ...WRITES],
  },
  watchState: {
    method: 'GET',
    path: '/v1/state/watch',
    scope: 'read',
    does: 'Changes of own keys, or of a shared map, as a stream.',
    query: shapes.watchQuery,
    body: undefined,
    answer: { kind: 'stream', about: CHANGES },
    errors: ['too-many-streams'],
  },
  laggards: {
    method: 'GET',
    path: '/v1/state/laggards',
    scope: 'read',
    does: 'The members that have not acknowledged all writes of this agent, and the number of writes, highest first.',
    query: shapes.windowQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.laggardList },
    errors: [],
  },
  stateStats: {
    method: 'GET',
    path: '/v1/state/stats',
    scope: 'read',
    does: 'How much state the agent holds, and how far others have it. [Fields](api/state.md#statestats)',
    query: noQuery,
    body: undefined,
    answer: { kind: 'json', shape: shapes.stateStats },
    errors: [],
  },
} as const satisfies Readonly<Record<string, Route>>
