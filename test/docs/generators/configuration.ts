// Generates docs/configuration.md from the option rows. A test compares the page with the rows;
// `npm run docs` writes the page again.

import { CONFIG_BYTES_MAX } from '../../../src/agent/settings/config-file.ts'
import { type OptionRow, optionRows } from '../../../src/agent/settings/rows.ts'
import { expectation } from '../../../src/agent/settings/values.ts'
import { durationText } from '../../../src/agent/terminal/time.ts'
import { defaultOf, LIST_ITEMS_MAX, optionTable } from '../../../src/core/index.ts'
import { KEYS_MAX, META_BYTES_MAX } from '../../../src/core/wire/index.ts'
import { LINES_MAX, LINES_OF_ONE_MAX } from '../../../src/host/reports/log/line-limit.ts'

/** The whole page. */
export function configurationPage(): string {
  return [
    HEAD,
    section('Member', 'identity', simpleTable),
    section('Agent', 'agent', simpleTable),
    LIMITS,
    KEYS,
    LOG,
    section('Protocol', 'protocol', () => `${PROTOCOL}\n\n${protocolRows()}`),
  ].join('\n\n')
}

const HEAD = `# Configuration

<!-- Made from the option tables; do not edit. To make it anew:
     npm run docs -->

This page is about \`hearsay agent\`, and about the protocol options of both the agent and \`createNode\`. The
[API page](api/node.md#options-of-createnode) lists the options of \`createNode\`.

The agent reads each option from four places. The first one that has a value wins:

1. a flag: \`hearsay agent --probe-interval 2s\`
2. an environment variable: \`HEARSAY_PROBE_INTERVAL=2s\`
3. a JSON file named by \`--config FILE\` or \`HEARSAY_CONFIG\`: \`{ "probeInterval": "2s" }\`
4. the default; that of a protocol option depends on the profile

\`hearsay info\` shows the values of a running agent, and where each comes from. Send SIGHUP to an agent without a
terminal to reload its tags and its log level.

| value | flag | variable | file |
| --- | --- | --- | --- |
| duration | \`--probe-interval 1m30s\` | \`1m30s\`, \`2s\`, \`500ms\` | \`"1m30s"\` |
| switch | \`--strict\`, \`--no-strict\` | \`true\`, \`false\` | \`true\`, \`false\` |
| list | repeat the flag | separated by commas | \`["10.0.0.4", "10.0.0.5"]\` |

The file may have comments, and a comma after the last entry:

\`\`\`json
{
  "name": "api-1",
  "label": "shop",
  "join": ["10.0.0.4", "dns:gossip.shop.svc"],
  "keyringFile": "/etc/hearsay/keys",
  "tags": { "role": "api", "zone": "a" },
  "probeInterval": "2s"
}
\`\`\`

## Check a configuration

\`hearsay agent --check-config\` prints every value with its source, or all errors at once. Run it with the flags and
variables of the start. It opens no port, so it does not notice a port that is in use. It changes no file.
It also prints the number of values in the state file, and how much of that file is unreadable. It fails for a [damaged file](state/backup.md#salvage-a-damaged-file), but not for an incomplete write at the end, which a crash can leave.
To check a backup, use [\`--check-backup\`](state/backup.md#check-a-backup).

| exit code | meaning |
| --- | --- |
| 0 | The agent can start. |
| 1 | This machine prevents it: the data folder is in use, not writable or damaged, or an address is not of this machine. |
| 2 | A setting is invalid. |

## Quotes, empty variables and encodings

- The agent removes quotes and white space around a value, as \`docker run --env-file\` and Windows leave them. A label,
  a path or the value of a tag may contain them, so there they are an error. If you mean them, use the file.
- An empty variable counts as not set, and the log says so. An empty \`HEARSAY_KEY\`, \`HEARSAY_KEYRING_FILE\`,
  \`HEARSAY_ALLOW\` or \`HEARSAY_HTTP_TOKEN_FILE\` is an error, unless another place has the value.
- The log names each variable that begins with \`HEARSAY_\` and is no setting, with the nearest valid name. If it may
  hold a key, a token or networks, the agent does not start. Variables that Kubernetes makes for a service called
  hearsay are ignored.
- A file is UTF-8, or UTF-16 with a byte order mark, as PowerShell writes it. Another encoding is an error, which names the line.`

const LIMITS = `## Limits

Above a limit the agent does not start. The error has the limit and the given number.

| setting | limit |
| --- | --- |
| \`join\`, \`allow\`, \`httpNames\` | ${LIST_ITEMS_MAX} entries each |
| \`tags\` | ${META_BYTES_MAX} bytes together, as sent to other members |
| encryption keys | ${KEYS_MAX} |
| configuration file | ${CONFIG_BYTES_MAX / 1_048_576} MiB |`

const KEYS = `## Keys

\`hearsay keygen\` prints a key. The configuration file never contains one. The agent takes keys from the first of these
places that has some:

- \`HEARSAY_KEY\`, with commas between several keys
- \`keyringFile\`, with one base64 key per line and comments behind \`#\`, or a JSON list as Serf has it. Other users
  must not be able to change the file. All may read it only if the agent's own user cannot write it, as with secrets in containers:
  the file is read-only, or belongs to root while the agent runs as another user. So an agent that runs as root refuses mode 0644; run \`chmod 600\`.

The first key encrypts, and all of them decrypt. A key has 16, 24 or 32 bytes. Padding is optional, and quotes or
\`KEY=\` around a key are ignored. Keys of 24 and 32 bytes may be hexadecimal; 32 hexadecimal digits are base64 of 24
bytes, as in Serf. A place that is named but has no key is an error. If none is named, the agent [stays on its machine](production/security.md#without-a-key).

### The state folder

It holds the [automatic key](production/security.md#without-a-key), and the tokens of running agents.

| system | state folder |
| --- | --- |
| Linux, macOS | \`$XDG_STATE_HOME/hearsay\`, by default \`~/.local/state/hearsay\` |
| Windows | \`%LOCALAPPDATA%\\hearsay\` |

A relative \`XDG_STATE_HOME\` is ignored. Without a writable home, it is \`hearsay-UID\` in the folder for temporary files, and a node warns about that.

### The token of the HTTP API

The agent makes a new token at each start. It stores the token in the state folder, with mode 0600, as
\`agents/PID.token\`. Commands of the same user find it there.

To keep one token over restarts, set \`httpTokenFile\`. Commands of other users and machines need the token in
\`HEARSAY_TOKEN\`.`

const LOG = `## Log of the library

\`createNode\` writes warnings and errors to standard error:

\`\`\`text
hearsay api-1: error: another node uses the name of this node; give one of them another name (member: api-1, holder: 10.0.0.4:7946, other: 10.0.0.5:7946)
hearsay api-1: error: a listener threw an error; the node continues (listener: user): TypeError: cache.drop is not a function
    at file:///srv/shop/invalidate.js:12:9
\`\`\`

They report what somebody must mend: two nodes with one name, another key or label,
rejected state, a failing disk, and errors thrown by your listeners, merges and codecs. Members that join, leave or fail
are not in this log. Listen to \`member-failed\` for them.

All nodes of a process together write at most ${LINES_MAX} lines a minute, ${LINES_OF_ONE_MAX} of them with the same message, and none twice. A further
line has the number of those left out.

| option \`logger\` | effect |
| --- | --- |
| not given | Warnings and errors go to standard error. |
| \`false\` | Nothing is written. |
| \`pino()\`, or any object with \`debug\`, \`info\`, \`warn\` and \`error\` | It gets every line as \`(fields, message)\`, also those about members. Errors of the application are in \`fields.err\`. |
| \`console\`, a winston logger, Nest's \`Logger\` | The same, in the form that they expect. |

The log of \`hearsay agent\` has options of its own: \`--log-level\` and \`--log-format\`.`

const PROTOCOL = `Both the agent and \`createNode\` have these options. In the library durations are numbers of milliseconds, and their names
end in \`Ms\`: \`createNode({ probeIntervalMs: 2000 })\`. Defaults are those of memberlist for what it has, too. Members of one
cluster may use different values.`

function section(
  title: string,
  name: OptionRow['section'],
  body: (rows: readonly OptionRow[]) => string,
): string {
  return `## ${title}\n\n${body(optionRows.filter((row) => row.section === name))}`
}

function simpleTable(rows: readonly OptionRow[]): string {
  const lines = rows.map((row) => {
    const cells = [code(row.key), code(row.flag), code(row.env), escaped(row.initial)]
    return `| ${cells.join(' | ')} | ${escaped(row.help)}${takes(row)} |`
  })
  const head = [
    '| option | flag | variable | default | what it does |',
    '| --- | --- | --- | --- | --- |',
  ]
  return [...head, ...lines].join('\n')
}

function takes(row: OptionRow): string {
  const isPlain = ['text', 'free', 'flag'].includes(row.type.kind)
  return isPlain ? '' : ` Takes ${expectation(row)}.`
}

function protocolRows(): string {
  return optionRows
    .filter((row) => row.tunable !== undefined)
    .map(protocolRow)
    .join('\n\n')
}

function protocolRow(row: OptionRow): string {
  if (row.tunable === undefined) return ''
  const source = optionTable[row.tunable]
  const spelled = [code(row.flag), code(row.env)]
  if (row.key !== row.tunable) spelled.push(`in the library ${code(row.tunable)}`)
  return [
    `### ${row.key}`,
    '',
    `${source.help} ${source.trade}`,
    '',
    `Default ${defaults(row)}${range(row)}. ${spelled.join(', ')}.`,
  ].join('\n')
}

function defaults(row: OptionRow): string {
  if (row.tunable === undefined) return row.initial
  const source = optionTable[row.tunable]
  const show = (value: number | boolean) => {
    if (typeof value === 'boolean') return value ? 'on' : 'off'
    return source.kind === 'number' && source.unit === 'ms' ? durationText(value) : String(value)
  }
  const name = row.tunable
  const [lan, wan, local] = (['lan', 'wan', 'local'] as const).map((one) => defaultOf(name, one))
  if (lan === wan && lan === local) return `**${show(lan ?? 0)}**`
  return `**${show(lan ?? 0)}** (wan ${show(wan ?? 0)}, local ${show(local ?? 0)})`
}

function range({ type }: OptionRow): string {
  if (type.kind === 'duration')
    return `, from ${durationText(type.min)} to ${durationText(type.max)}`
  return type.kind === 'number' ? `, from ${type.min} to ${type.max}` : ''
}

function code(text: string): string {
  return `\`${text}\``
}

function escaped(text: string): string {
  return text.replaceAll('|', '\\|')
}
