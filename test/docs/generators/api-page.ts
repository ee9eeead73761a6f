// Writes docs/api.md and the pages in docs/api from the exports of the package, their comments and
// the tables of options. `npm run docs` updates them.

import { optionRows } from '../../../src/agent/settings/rows.ts'
import { durationText } from '../../../src/agent/terminal/time.ts'
import { type FigureRow, figureRows } from '../../../src/core/contract/state-figures.ts'
import { defaultOf, type OptionName, optionTable } from '../../../src/core/index.ts'
import { type Export, type Member, readExports } from '../exports.ts'
import { ENTRIES, type Entry, OBJECTS, SUBJECTS, type Subject, subjectOf } from './api-tables.ts'
import { table } from './markdown.ts'

export type Exports = Readonly<Record<Entry, readonly Export[]>>

/** The exports of each entry point. */
export function packageExports(): Exports {
  const byPath = readExports(Object.values(ENTRIES).map(([path]) => path))
  const entries = Object.entries(ENTRIES).map(([entry, [path]]) => [entry, byPath[path]])
  return Object.fromEntries(entries)
}

/** The text of each page, by its path in docs. */
export function apiPages(exports: Exports): Readonly<Record<string, string>> {
  const pages = SUBJECTS.map((subject) => [
    pathOf(subject),
    moveLinksUp(subjectPage(subject, exports)),
  ])
  return { 'api.md': indexPage(), ...Object.fromEntries(pages) }
}

/** Links in comments start from docs, one folder above these pages. */
const moveLinksUp = (text: string) => text.replaceAll(/\]\((?=[\w/-]+\.md)/g, '](../')

const pathOf = ({ name }: Subject) => `api/${name}.md`
const ENTRY_NAMES = Object.keys(ENTRIES) as readonly Entry[]

function indexPage(): string {
  const subjects = SUBJECTS.map((one) => [`[${one.title}](${pathOf(one)})`, one.summary])
  const entries = ENTRY_NAMES.map((entry) => {
    const [file, summary] = ENTRIES[entry]
    const anchor = entry === 'hearsay' ? '' : `#entry-point-${entry.replaceAll('/', '')}`
    return [`[\`${entry}\`](${pathOf(subjectOf(file))}${anchor})`, summary]
  })
  return [
    '# API',
    GENERATED,
    table(['page', 'what it has'], subjects),
    CONVENTIONS,
    '## Entry points',
    table(['import', 'what it has'], entries),
    LOADS,
  ].join('\n\n')
}

function subjectPage(subject: Subject, exports: Exports): string {
  const own = exports.hearsay.filter(({ file }) => subjectOf(file) === subject)
  const types = typeSections(own)
  const entries = ENTRY_NAMES.filter(
    (entry) => entry !== 'hearsay' && subjectOf(ENTRIES[entry][0]) === subject,
  )
  return [
    `# API: ${subject.title}`,
    GENERATED,
    `${subject.summary} [All API pages](api.md)`,
    ...own.filter(isCallable).map((one) => functionSection(one, '##')),
    ...objectSections(own),
    ...Object.entries(TABLES).flatMap(([name, show]) =>
      own.filter((one) => one.name === name).flatMap(show),
    ),
    ...(types.length > 0 ? ['## Types', ...types] : []),
    ...entries.flatMap((entry) => [
      `## Entry point ${entry}`,
      ENTRIES[entry][1],
      ...(subject.name === 'internals'
        ? [exportsTable(exports[entry])]
        : entrySections(exports[entry], exports.hearsay)),
    ]),
  ].join('\n\n')
}

/** The exports of an entry point, without those that `hearsay` has too. */
function entrySections(all: readonly Export[], main: readonly Export[]): readonly string[] {
  const own = all.filter(
    (one) => !main.some(({ name, file }) => name === one.name && file === one.file),
  )
  return [
    ...own.filter(isCallable).map((one) => functionSection(one, '###')),
    ...typeSections(own),
    ...objectSections(own),
  ]
}

const isAdapter = (file: string) => subjectOf(file).name === 'adapters'
const isCallable = ({ kind }: Export) => kind === 'function' || kind === 'value'

const objectSections = (exports: readonly Export[]) =>
  OBJECTS.flatMap(([, name, called, heading]) =>
    exports.filter((one) => one.name === name).map((one) => objectSection(one, called, heading)),
  )

/** Types that are shown as a table with an introduction. */
const TABLES: Readonly<Record<string, (one: Export) => readonly string[]>> = {
  NodeOptions: (one) => ['## Options of createNode', OPTIONS, optionsTable(one)],
  NodeEvent: (one) => ['## Events', EVENTS, eventsTable(one)],
  HearsayErrorCode: () => ['## Errors', ERRORS],
}

const GENERATED = '<!-- Made from the types; do not edit. Update: npm run docs -->'

const CONVENTIONS = `The example of each method runs in a test. There \`node\` is a running node called \`api-1\`. Its cluster also has \`api-2\` and
\`api-3\`, and \`api-4\`, which has failed. Durations are numbers of milliseconds, and their names end in \`Ms\`.`

const LOADS = `\`import 'hearsay'\` loads no other package. The agent and the command line load a few:
[what each is for](internals/decisions/0008-runtime-dependencies.md).`

const OPTIONS = `The first column is for \`createNode\`, the second for \`hearsay agent\`; a dash means that the option does not exist there. The agent also
reads environment variables and a file: [configuration.md](configuration.md). There each protocol option has its range, and what
you pay for changing it.`

const EVENTS = `\`node.on(kind, listener)\` and \`node.events()\` deliver these. Each has \`kind\` and \`atMs\`, the Unix time. Where a member is concerned,
\`member\` is the [member](#member) at that moment.`

const ERRORS = `A call that fails throws or rejects with a \`HearsayError\`. [Errors](errors.md) lists each \`HearsayErrorCode\`, with its reasons,
whether a retry is safe, and the next step. Aborts, your own callbacks and adapters can cause [other errors](errors.md#errors-without-a-code).`

function functionSection(one: Export, level: string): string {
  const call = one.text === '' ? [] : [`\`${one.text}\``]
  const example = one.example === '' ? [] : [code(one.example)]
  return [`${level} ${one.name}`, ...call, one.description, ...example].join('\n\n')
}

function objectSection(one: Export, called: string, heading: string): string {
  const plain = one.members.filter(({ isMethod }) => !isMethod)
  const described = plain.filter(({ description }) => description !== '')
  const methods = one.members.filter(({ isMethod }) => isMethod)
  return [
    `## ${heading}`,
    one.description,
    `Type: \`${`${one.name} ${one.text}`.trim()}\``,
    ...(one.example === '' ? [] : [code(one.example)]),
    ...(described.length === 0 ? [] : [fieldsTable(described)]),
    ...methods.flatMap((method) => [
      `### ${called.includes(' ') ? 'max' : called}.${method.name}`,
      signatures(method),
      method.description,
      code(method.example),
    ]),
  ].join('\n\n')
}

/** One line for each overload. `Uninferred` only guides the compiler, so its argument stands for it. */
function signatures({ text }: Export['members'][number]): string {
  const plain = text.replaceAll(/Uninferred<(\w+)>/g, '$1')
  const lines = plain.split(/; (?=\w+[<(])/).map((one) => `\`${one}\``)
  return lines.length === 1 ? lines.join('') : lines.map((line) => `- ${line}`).join('\n')
}

/** Types that have no section of their own above. */
function typeSections(exports: readonly Export[]): readonly string[] {
  const shown = [...Object.keys(TABLES), ...OBJECTS.map(([, name]) => name)]
  return exports
    .filter((one) => !isCallable(one) && !shown.includes(one.name))
    .flatMap((one) => [
      `### ${one.name}`,
      one.description,
      ...(one.name === 'StateStats' ? [figuresTable()] : partsOf(one)),
    ])
}

const partsOf = ({ kind, text, members, file }: Export): readonly string[] => [
  ...(text !== '' ? [`\`${text}\``] : []),
  // Only the other package calls the classes of an adapter.
  ...(members.length > 0 && !(kind === 'class' && isAdapter(file)) ? [fieldsTable(members)] : []),
]

/** The types of statistics by unit. */
const FIGURE_TYPES: Readonly<Record<FigureRow['unit'], string>> = {
  ...{ count: 'number', bytes: 'number', ms: 'number' },
  ...{ names: 'string[]', feed: 'OwnStream | undefined' },
}

const figuresTable = (): string =>
  table(
    ['field', 'type', 'meaning'],
    figureRows.map(([name, { unit, help }]) => [`\`${name}\``, `\`${FIGURE_TYPES[unit]}\``, help]),
  )

function fieldsTable(members: readonly Member[]): string {
  const columns = members.some(({ description }) => description !== '') ? 3 : 2
  const rows = members.map(({ name, text, description }) =>
    [`\`${name}\``, `\`${text}\``, description].slice(0, columns),
  )
  return table(['field', 'type', 'meaning'].slice(0, columns), rows)
}

function exportsTable(exports: readonly Export[]): string {
  const rows = exports.map(({ name, description }) => [`\`${name}\``, description])
  return table(['export', 'what it is'], rows)
}

// ---- options ------------------------------------------------------------------------------

/** Options of `createNode` whose flags have another name. */
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  keyring: ['--keyring-file'],
  state: ['--data-dir', '--durability'],
}

function optionsTable({ members }: Export): string {
  const flagOf = (key: string) => optionRows.find((row) => row.key === key)?.flag
  const own = members.map(({ name, description }) => {
    const flags =
      FLAGS[name] ?? [flagOf(name.replace(/Ms$/, ''))].filter((flag) => flag !== undefined)
    return [`\`${name}\``, flags.map((flag) => `\`${flag}\``).join(', ') || '—', description]
  })
  const agent = optionRows
    .filter(({ section }) => section === 'agent')
    .map(({ flag, help, initial }) => ['—', `\`${flag}\``, `${help} Default: ${initial}.`])
  const protocol = optionRows.flatMap(({ tunable, flag, help }) =>
    tunable === undefined
      ? []
      : [[`\`${tunable}\``, `\`${flag}\``, `${help} ${defaultText(tunable)}`]],
  )
  return table(['createNode', 'agent', 'what it does'], [...own, ...protocol, ...agent])
}

function defaultText(name: OptionName): string {
  const value = defaultOf(name, 'lan')
  if (typeof value === 'boolean') return `Default: ${value}.`
  const { unit } = optionTable[name] as { readonly unit?: string }
  return `Default: ${value}${unit === 'ms' && value >= 1000 ? ` (${durationText(value)})` : ''}.`
}

// ---- events ---------------------------------------------------------------------------------

function eventsTable({ union }: Export): string {
  const rows = union.map(({ text, comment }) => {
    const kind = /kind: ('[\w-]+')/.exec(text)?.[1] ?? ''
    const fields = [...text.matchAll(/^\s*readonly (\w+)\??:/gm)].map(([, name = '']) => name)
    const inline = [...text.matchAll(/; readonly (\w+)\??:/g)].map(([, name = '']) => name)
    const own = [...fields, ...inline].filter((name) => name !== 'kind' && name !== 'atMs')
    return [`\`${kind}\``, own.map((name) => `\`${name}\``).join(', '), comment]
  })
  return table(['kind', 'fields', 'when'], rows)
}

// ---- Markdown -------------------------------------------------------------------------------

const code = (text: string) => ['```ts', text, '```'].join('\n')
