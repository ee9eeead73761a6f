// Generates docs/http-api.md from the route table and its schemas. A test compares the page with
// them; `npm run docs` writes the page again.

import type { Route } from '../../../src/agent/http/route.ts'
import { routes } from '../../../src/agent/http/routes.ts'
import { failure, member } from '../../../src/agent/http/shapes.ts'
import { descriptionOf, entriesOf, kindOf, type ShapeNames, shapeText } from './shape-text.ts'

const rows: readonly Route[] = Object.values(routes)

/** The whole page. */
export function httpApiPage(): string {
  const parts = [HEAD, overview(), RULES, parameters(), SHAPES, ...namedShapes()]
  return [...parts, ...rows.map(routeSection)].join('\n\n')
}

/** Things that several routes have in common stand on the page once. */
function shared<Thing>(things: readonly Thing[]): ReadonlySet<Thing> {
  const seen = new Set<Thing>()
  return new Set(things.filter((one) => seen.has(one) || !seen.add(one)))
}

/** The errors that all these routes have. */
const commonErrors = ([first, ...others]: readonly Route[]) =>
  (first?.errors ?? []).filter((code) => others.every(({ errors }) => errors.includes(code)))

const isSynced = ({ query }: Route) => entriesOf(query).some(([name]) => name === 'sync')
const isStateWrite = ({ scope, path }: Route) => scope === 'write' && path.startsWith('/v1/state/')
const syncErrors = commonErrors(rows.filter(isSynced))
const writeErrors = commonErrors(rows.filter(isStateWrite))

const listOf = (codes: readonly string[]) => codes.map((code) => `\`${code}\``).join(', ')

const HEAD = `# HTTP API

<!-- Made from src/agent/http/routes.ts; do not edit. To make it anew:
     npm run docs -->

Every agent serves this API on \`127.0.0.1:7980\`, or on the next free port. So does an application that calls
\`serveAgent\`. \`--http ADDRESS\` changes the address, and \`--http off\` switches the API off.

\`\`\`sh
TOKEN=$(cat ~/.local/state/hearsay/agents/*.token) # where one agent runs
api() { echo "Authorization: Bearer $TOKEN" | curl -H @- "$@"; } # keeps the token out of the list of processes
api http://127.0.0.1:7980/v1/members
api -X POST http://127.0.0.1:7980/v1/events -H 'Content-Type: application/json' -d '{"name":"deploy","payload":"v42"}'
api -X PUT 'http://127.0.0.1:7980/v1/state/own/keys/role?ttlMs=60000' -H 'Content-Type: text/plain' -d search
api -H 'Accept: text/plain' http://127.0.0.1:7980/v1/state/own/keys/role
api -N 'http://127.0.0.1:7980/v1/events?last=10' # until Ctrl-C
\`\`\`

[Access](#access) · [Requests](#requests) · [Answers](#answers) · [Limits](#limits) · [Parameters](#parameters) · [Shapes](#shapes)`

function overview(): string {
  const lines = rows.map((route) => {
    const name = `${route.method} ${route.path}`
    return `| [\`${name}\`](#${anchorOf(name)}) | ${route.scope} | ${route.does} |`
  })
  return ['| route | scope | what it does |', '| --- | --- | --- |', ...lines].join('\n')
}

const anchorOf = (heading: string) =>
  heading
    .toLowerCase()
    .replaceAll(/[^a-z0-9 _-]/g, '')
    .replaceAll(' ', '-')

const RULES = `## Access

All routes need the token, except those of the scope \`open\`. \`--no-http-token-for-reads\` also opens the scope \`read\` on loopback.
\`--http-metrics ADDRESS:PORT\` serves only \`/v1/live\`, \`/v1/ready\` and \`/v1/metrics\` on a second port, without the token.

Send the token in the header \`Authorization: Bearer TOKEN\`. The agent creates a new one at each start, unless
\`--http-token-file\` names a file for it. [Where it is stored](configuration.md#the-token-of-the-http-api)

## Requests

| rule | error if broken |
| --- | --- |
| \`Host\` is \`127.0.0.1\`, \`localhost\` or \`[::1]\` with the port, the address on which the API listens, or a value of \`--http-name\`. An agent that listens beyond loopback also accepts any IP address. | 421 \`wrong-host\` |
| \`Origin\`, if sent, is the agent's own, and \`Sec-Fetch-Site\` is \`same-origin\` or \`none\`. There are no CORS headers, so pages of other origins can neither read nor change anything. | 403 \`cross-origin\`, \`cross-site\` |
| The request has the token, if the route needs it. | 401 \`token\` |
| Names in paths are percent-encoded UTF-8: the key \`flags/new ui\` is \`flags%2Fnew%20ui\`. \`.\` and \`..\` are not allowed. | 400 \`bad-request\`, \`unreadable\` |
| The path exists. | 404 \`not-found\` |
| The route supports the method. \`Allow\` lists the supported ones. | 405 \`bad-method\` |
| POST, PUT and DELETE have \`Content-Type: application/json\`. PUT and DELETE may omit it, and a PUT of a value may have the types below. There is no \`Content-Encoding\`. | 415 \`media-type\` |
| A body has at most 64 KiB. | 413 \`body-too-large\` |
| JSON is valid, and has at most 32 levels. | 400 \`bad-json\` |
| Parameters and fields are those of the route, each given once. A route without fields takes no body, or \`{}\`. | 400 \`bad-request\` |

**Values** of keys are stored byte for byte. Send them as \`application/octet-stream\` or without a type, as
\`text/plain\` if they are UTF-8, or as \`application/json\`, which is checked. To read only the value of a key, send
\`Accept: application/octet-stream\`, or \`Accept: text/plain\`; a value that is not UTF-8 then gives 406.

## Answers

Answers are JSON objects with \`apiVersion: 'hearsay/v1'\`, a \`kind\`, and the fields that the routes list. Later
releases only add fields. Fields mean the same as in the [types of the library](api.md). A \`Time\` is a string in
RFC 3339 with milliseconds. Names of durations end in \`Ms\`.

An error is \`${shapeText(failure, new Map())}\`. Its code is one of those above, \`internal\`, or one of the
[library](errors.md). Routes list their own codes. Reads with \`sync\` can also fail with ${listOf(syncErrors)}, and
all writes below \`/v1/state\` with ${listOf(writeErrors)}.

| status | codes |
| --- | --- |
| 400 | \`HEARSAY_CONFIG\` |
| 404 | \`HEARSAY_NO_SUCH_MEMBER\`, \`no-such-key\`, \`no-such-element\` |
| 406 | \`not-acceptable\` |
| 409 | \`HEARSAY_MEMBER_ALIVE\`, \`HEARSAY_NOT_SHARING\`, \`HEARSAY_KEYS\`, \`changed\`, \`unchecked\` |
| 413 | \`HEARSAY_TOO_LARGE\`, \`HEARSAY_NO_ROOM\` |
| 500 | \`internal\` |
| 502 | \`HEARSAY_NOT_TAKEN\` |
| 503 | \`HEARSAY_LEFT\`, \`HEARSAY_CLOSED\`, \`HEARSAY_QUEUE_FULL\`, \`HEARSAY_CLOCK_AHEAD\`, \`HEARSAY_DISK_FAILED\`, \`not-ready\` |
| 504 | \`HEARSAY_TIMEOUT\` |

A write is answered when a second member holds it, if there is one. If its \`acks\` do not arrive in time, the answer is 504, and the write still spreads.

**Event streams** are server-sent events. Each has an \`id\`, its kind as \`event\`, and as \`data\` one JSON object with
\`apiVersion\`, \`kind\`, \`at\`, \`seenBy\` and further fields. To resume, send the last id as \`Last-Event-ID\`. The agent
keeps the last 1000 events, at most 1 MiB. If more were missed, a \`gap\` comes first. A comment every 15 s keeps
the connection open.

## Limits

Gossip has priority: the API handles one request at a time, and then pauses for as long as the request took.

| resource | limit | above the limit |
| --- | --- | --- |
| requests that make changes | 50 a second, 100 at once | 429 \`too-fast\` |
| requests with a missing or wrong token | 10 a second, 20 at once | 429 \`too-fast\` |
| requests that ask other members: \`why\`, \`coverage\`, \`views\`, \`checks\`, \`activity\`, \`keys\`, \`compare\`, \`sync=\` | 10 a second, 50 at once | 429 \`too-fast\` |
| connections of one address, if the API listens beyond loopback | 32 | 503 \`too-many-connections\` |
| connections | 256 | the oldest idle one is closed; without one, 503 \`too-many-connections\` |
| event streams | 32 | 503 \`too-many-streams\` |
| requests that wait for an answer on one connection | 16 | the connection is closed |
| client that does not read its answer | 10 seconds, and one more for each 64 KiB | the connection is closed |
| unread answers of all connections | 32 MiB and one answer | the fullest connections are closed |

Bun serves connections natively, so it lacks four of these limits: the two on the number of connections, and the two on unread answers.
It also parses requests without a pause. Under Bun, keep the API on loopback or behind a proxy.
Use Bun 1.5 or newer: under 1.3, an event stream still counts after its client has gone.`

// ---- parameters -----------------------------------------------------------------------

const described = ({ query }: Route) =>
  entriesOf(query).map(([name, schema]) => `\`${name}\`: ${descriptionOf(schema)}`)
const sharedParameters = shared(rows.flatMap(described))

function parameters(): string {
  const list = [...sharedParameters].map((one) => `- ${one}`).join('\n')
  return `## Parameters\n\nSeveral routes have these in their query:\n\n${list}`
}

/** The parameters of a route; those that stand above by name only. */
function queryText(route: Route): readonly string[] {
  const all = described(route)
  const known = all.filter((one) => sharedParameters.has(one)).map((one) => one.split(':')[0])
  const own = all.filter((one) => !sharedParameters.has(one)).map((one) => `- ${one}`)
  const link = `[Parameters](#parameters): ${known.join(', ')}`
  return [...(known.length > 0 ? [link] : []), ...(own.length > 0 ? [own.join('\n')] : [])]
}

// ---- answers --------------------------------------------------------------------------

const SHAPES = `## Shapes

Several routes answer with these:`

const shapeNames: ShapeNames = namesOf([
  ...shared(rows.map(({ answer }) => ('shape' in answer ? answer.shape : undefined))),
])

/** Names the shapes after their `kind`, the first of each. */
function namesOf(shapes: readonly unknown[]): ShapeNames {
  const shapeByName = new Map<string, unknown>([['Member', member]])
  for (const shape of shapes) {
    const kind = kindOf(shape)
    if (kind !== undefined && !shapeByName.has(kind)) shapeByName.set(kind, shape)
  }
  return new Map([...shapeByName].map(([name, shape]) => [shape, name]))
}

function namedShapes(): readonly string[] {
  const types = [...shapeNames].map(
    ([shape, name]) => `type ${name} = ${shapeText(shape, shapeNames)}`,
  )
  return [['```ts', types.join('\n\n'), '```'].join('\n')]
}

const typed = (schema: unknown) => {
  const text = shapeNames.get(schema) ?? shapeText(schema, shapeNames)
  return text.includes('\n') ? `\n\n\`\`\`ts\n${text}\n\`\`\`` : ` \`${text}\``
}

function answerText({ answer }: Route): string {
  switch (answer.kind) {
    case 'json':
      return `Answer:${typed(answer.shape)}`
    case 'value':
      return `Answer, or only the [value](#requests):${typed(answer.shape)}`
    case 'text':
      return answer.about
    case 'stream':
      return `Answer: an [event stream](#answers).\n\n${answer.about}`
  }
}

// ---- routes ---------------------------------------------------------------------------

function routeSection(route: Route): string {
  const { method, path, body } = route
  const said = [...(isSynced(route) ? syncErrors : []), ...(isStateWrite(route) ? writeErrors : [])]
  const errors = route.errors.filter((code) => !said.includes(code))
  const parts = [`## ${method} ${path}`, ...queryText(route)]
  if (body === 'value') parts.push('Body: the [value](#requests).')
  else if (body !== undefined && typed(body) !== ' `{}`') parts.push(`Body:${typed(body)}`)
  parts.push(answerText(route))
  if (errors.length > 0) parts.push(`Errors: ${listOf(errors)}`)
  return parts.join('\n\n')
}
