// The commands as a table: help, shell completion and the parser follow from these rows. Each
// command's code is loaded only when it runs.

import { activityRows } from './activity/rows.ts'
import { eventKinds, statuses } from './choices.ts'
import { type CommandRow, type FlagRow, groupOf, withLoadedFlags } from './command.ts'
import { dataRows } from './data/rows.ts'
import { keysRows } from './keys/rows.ts'
import { kvRows } from './kv/rows.ts'
import { simRows } from './sim/rows.ts'

export const commandRows: readonly CommandRow[] = [
  {
    name: 'up',
    args: '[count]',
    summary: 'start members on this machine and show how they gossip (1 to 3000, default 5)',
    examples: ['hearsay up 5', 'hearsay up 5 --once', 'hearsay up 1000'],
    flags: [
      {
        flags: '--once',
        help: 'exit after the demonstration; exit code 0 only if every step succeeded',
      },
      { flags: '--profile <name>', help: 'protocol defaults', choices: ['lan', 'wan', 'local'] },
    ],
    takes: ['output'],
    timeout: 'time limit of the demonstration; exit code 5 if it is exceeded',
    ownsSignals: true,
    load: async () => (await import('./commands/up.ts')).up,
  },
  {
    name: 'explore',
    summary: 'serve web pages that simulate gossip and compare it with direct broadcast',
    examples: ['hearsay explore', 'hearsay explore --open'],
    flags: [
      { flags: '--open', help: 'open the page in the browser' },
      { flags: '--port <n>', help: 'port on this machine; the next free one from 7990 by default' },
    ],
    takes: ['output'],
    timeout: 'stop after this time; by default the pages are served until Ctrl-C',
    ownsSignals: true,
    load: async () => (await import('./commands/explore.ts')).explore,
  },
  {
    name: 'agent',
    summary: 'run a member until it is stopped',
    examples: [
      'hearsay agent --dev',
      'hearsay agent --join 10.0.0.4 --label shop --keyring-file keys --tag role=api',
      'hearsay agent --config agent.json --check-config',
    ],
    flags: [
      {
        flags: '--config <file>',
        help: 'JSON file with options; flags and HEARSAY_* variables override it',
      },
      { flags: '--check-config', help: 'check all options, print them, and exit' },
      {
        flags: '--check-backup <file>',
        help: 'count the values in a file of hearsay data backup, and exit; exit code 1 if it is damaged or cut, or of another --name or --label',
      },
      { flags: '--key <base64>', help: 'refused, since all users could read it', hidden: true },
      {
        flags: '--record <file>',
        help: 'record all input for hearsay sim replay, up to 256 MiB; the file must not exist',
      },
      { flags: '--child', help: 'exit when the parent process exits', hidden: true },
    ],
    loadFlags: async () => (await import('./settings/flags.ts')).agentFlags(),
    takes: ['output'],
    timeout: 'no effect here: an agent runs until it is stopped',
    ownsSignals: true,
    load: async () => (await import('./commands/agent.ts')).agent,
  },
  {
    name: 'members',
    summary: 'list members as the agent sees them',
    examples: [
      'hearsay members',
      'hearsay members --status failed --tag role=api',
      'hearsay members --expect 5 --timeout 30s',
    ],
    flags: [
      {
        flags: '--status <status>',
        help: 'alive, suspect, failed or left',
        repeats: true,
        values: statuses,
      },
      { flags: '--tag <key=value>', help: 'only members with this tag', repeats: true },
      { flags: '--name <regex>', help: 'only members whose whole name matches' },
      { flags: '--watch', help: 'print the list again after every change' },
      {
        flags: '--expect <count>',
        help: 'wait until this number of members match; exit code 5 on timeout',
      },
    ],
    takes: ['output', 'agent'],
    timeout: 'time limit for the answer and for --expect, such as 500ms, 5s or 2m; ends --watch',
    load: async () => (await import('./commands/members.ts')).members,
  },
  {
    name: 'join',
    args: '<addresses...>',
    summary: 'join members at these addresses',
    examples: ['hearsay join 10.0.0.4', 'hearsay join dns:gossip.shop.svc 10.0.0.4:7946'],
    flags: [],
    takes: ['output', 'agent', 'dry-run'],
    load: async () => (await import('./commands/join.ts')).join,
  },
  {
    name: 'leave',
    args: '[name]',
    summary: 'leave the cluster and stop the agent',
    examples: ['hearsay leave', 'hearsay leave bob --yes'],
    flags: [],
    takes: ['output', 'agent', 'confirm', 'dry-run'],
    load: async () => (await import('./commands/leave.ts')).leave,
  },
  {
    name: 'remove',
    args: '<names...>',
    summary: 'forget members that have stopped for good; check on their hosts first',
    examples: ['hearsay remove worker-1', 'hearsay remove worker-1 worker-2 --dry-run'],
    flags: [{ flags: '--local', help: 'remove it at this agent only' }],
    takes: ['output', 'agent', 'confirm', 'dry-run'],
    load: async () => (await import('./commands/remove.ts')).remove,
  },
  {
    name: 'event',
    args: '<name> [payload]',
    summary: 'send an event to all members; a payload of - is read from standard input',
    examples: ['hearsay event deploy v42 --wait', 'cat flags.json | hearsay event flags -'],
    flags: [
      { flags: '--wait', help: 'show how it spreads, until all members have received it' },
      { flags: '--coalesce', help: 'Serf agents may keep only the newest event of this name' },
    ],
    takes: ['output', 'agent', 'dry-run'],
    load: async () => (await import('./commands/event.ts')).event,
  },
  {
    name: 'trace',
    summary: 'send a test rumor, which no application receives, and show how it spreads',
    examples: ['hearsay trace', 'hearsay trace --timeout 10s'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('./commands/trace.ts')).trace,
  },
  {
    name: 'monitor',
    summary: 'print events as they happen; in a pipe, one JSON object per line',
    examples: ['hearsay monitor', 'hearsay monitor --types member-failed,user --grep deploy'],
    flags: [
      {
        flags: '--types <kinds>',
        help: 'only events of these kinds, separated by commas',
        values: eventKinds,
      },
      { flags: '--grep <regex>', help: 'only lines that match' },
      { flags: '--count <n>', help: 'exit after this number of events' },
    ],
    takes: ['output', 'agent'],
    forms: ['json', 'ndjson'],
    timeout: 'exit after this time, such as 5s or 2m; exit code 5 if --count was not reached',
    load: async () => (await import('./commands/monitor.ts')).monitor,
  },
  ...activityRows,
  ...kvRows,
  {
    name: 'why',
    args: '<name>',
    summary: 'explain the status of a member with the evidence for it',
    examples: ['hearsay why worker-1', 'hearsay why worker-1 -o json'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('./commands/why.ts')).why,
  },
  {
    name: 'views',
    summary: 'compare the member tables of all members and show the differences',
    examples: ['hearsay views'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('./commands/views.ts')).views,
  },
  {
    name: 'info',
    summary: 'show the agent and its options, with the source of each value',
    examples: ['hearsay info', 'hearsay info -o wide'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('./commands/info.ts')).info,
  },
  {
    name: 'doctor',
    summary:
      'check this host and the cluster; list problems, worst first, each with a fix; exit code 1 if there are any',
    examples: ['hearsay doctor', 'hearsay doctor -o json'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('./commands/doctor.ts')).doctor,
  },
  ...simRows,
  ...keysRows,
  ...dataRows,
  {
    name: 'keygen',
    summary: 'print a new encryption key',
    examples: ['hearsay keygen', 'hearsay keygen > keys'],
    flags: [
      {
        flags: '--bytes <n>',
        help: 'length of the key, 32 by default',
        choices: ['16', '24', '32'],
      },
    ],
    takes: ['output'],
    load: async () => (await import('./commands/keygen.ts')).keygen,
  },
  {
    name: 'completion',
    args: '<shell>',
    argumentChoices: ['bash', 'zsh', 'fish', 'pwsh'],
    summary: 'print a completion script for bash, zsh, fish or pwsh',
    examples: ['source <(hearsay completion bash)', 'hearsay completion fish | source'],
    flags: [],
    takes: [],
    load: async () => (await import('./commands/completion.ts')).completion,
  },
  {
    name: 'version',
    summary: 'print the version',
    examples: ['hearsay version'],
    flags: [],
    takes: ['output'],
    load: async () => (await import('./commands/version.ts')).version,
  },
]

/** Returns the subcommands of a command, in the order of the table. */
export function subcommandsOf(name: string): readonly CommandRow[] {
  return commandRows.filter((row) => groupOf(row.name) === name)
}

/** Finds the row of the command that a command line names. */
export function rowOf(words: readonly string[]): CommandRow | undefined {
  const [first = '', second = ''] = words
  return (
    commandRows.find((row) => row.name === `${first} ${second}`) ??
    commandRows.find((row) => row.name === first)
  )
}

/** Flags that several commands share. A flag without `of` belongs to every command. */
export const commonFlags: readonly (FlagRow & { readonly of?: CommandRow['takes'][number] })[] = [
  { flags: '-q, --quiet', help: 'no notes on standard error' },
  { flags: '-v, --verbose', help: 'more detail; -vv for all of it', repeats: true },
  { flags: '--color <when>', help: 'when to use colour', choices: ['auto', 'always', 'never'] },
  {
    flags: '-o, --output <form>',
    help: 'output format',
    choices: ['json', 'ndjson', 'wide', 'name'],
    of: 'output',
    aka: ['--format', '--out'],
  },
  { flags: '--json', help: 'the same as -o json', of: 'output' },
  {
    flags: '--addr <address>',
    help: 'HTTP address of the agent, or its name if it runs here; default: HEARSAY_ADDR',
    of: 'agent',
    aka: ['--address', '--url', '--agent', '--host'],
  },
  { flags: '--timeout <duration>', help: 'time limit, such as 500ms, 5s or 2m' },
  { flags: '-y, --yes', help: 'do not ask for confirmation', of: 'confirm' },
  { flags: '--dry-run', help: 'print what would be done, and do nothing', of: 'dry-run' },
]

/** Returns the common flags of one command. */
export function commonFlagsOf(row: CommandRow): readonly FlagRow[] {
  return commonFlags
    .filter((flag) => flag.of === undefined || row.takes.includes(flag.of))
    .map((flag) => (flag.flags.startsWith('--timeout') ? timeoutFlag(flag, row) : flag))
    .map((flag) => (flag.flags.startsWith('-o') ? outputFlag(flag, row) : flag))
}

/** Every command accepts `--timeout`; the help of each one says which wait it limits. */
function timeoutFlag(flag: FlagRow, { takes, timeout }: CommandRow): FlagRow {
  if (timeout !== undefined) return { ...flag, help: timeout }
  return takes.includes('agent')
    ? flag
    : { ...flag, help: 'no effect here: this command never waits' }
}

/** Replaces the choices of `--output` for commands that have their own output formats. */
function outputFlag(flag: FlagRow, { forms }: CommandRow): FlagRow {
  return forms === undefined ? flag : { ...flag, choices: forms }
}

/** Returns all commands, each with all flags that it takes. */
export async function fullCommandRows(): Promise<readonly CommandRow[]> {
  const rows = await Promise.all(commandRows.map(withLoadedFlags))
  return rows.map((row) => ({ ...row, flags: [...row.flags, ...commonFlagsOf(row)] }))
}
