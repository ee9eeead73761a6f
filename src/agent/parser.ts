// Parses the command line with commander, from the rows of the catalog.

import { type Argument, Command, CommanderError, Option } from 'commander'
import { commandRows, commonFlagsOf, subcommandsOf } from './catalog.ts'
import {
  type CommandRow,
  type FlagRow,
  type Flags,
  groupOf,
  ownWordOf,
  withLoadedFlags,
} from './command.ts'
import { CommandError, exits, type Io } from './contract.ts'

/** The parsed command line. */
export type Parsed =
  | {
      readonly kind: 'run'
      readonly row: CommandRow
      readonly args: readonly string[]
      readonly flags: Flags
    }
  /** Help was printed. */
  | { readonly kind: 'help' }

/** Parses the command line. Throws exit 2 if it is invalid. */
export async function parse(argv: readonly string[], io: Io): Promise<Parsed> {
  let parsed: Parsed = { kind: 'help' }
  const words = withoutHelpWord(argv)
  const program = rootCommand(io)
  if (!words.some(isCommand)) addSummaries(program)
  for (const row of await Promise.all(rowsFor(words).map(withLoadedFlags))) {
    const command = commandOf(row, io)
    const group = groupOf(row.name)
    const parent = program.commands.find((one) => one.name() === group) ?? program
    command.action(() => {
      if (group !== undefined) checkFlagOrder(parent, row)
      parsed = { kind: 'run', row, args: texts(command.processedArgs), flags: command.opts() }
    })
    parent.addCommand(command)
  }
  try {
    await program.parseAsync([...words], { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    if (error.exitCode !== 0 && error.code !== 'commander.help') {
      throw await (await import('./usage-error.ts')).usageError(error, words)
    }
    if (error.code === 'commander.help') throw new CommandError(exits.usage, '')
  }
  return parsed
}

/** Returns the command that the line begins with, and its subcommands; all if only a later word is one. */
function rowsFor(words: readonly string[]): readonly CommandRow[] {
  const [first = ''] = words
  if (isCommand(first)) {
    return commandRows.filter(({ name }) => name === first || groupOf(name) === first)
  }
  return words.some(isCommand) ? commandRows : []
}

/** Turns `help why` into `why --help`. After `help`, an unknown command is an error as usual. */
function withoutHelpWord(argv: readonly string[]): readonly string[] {
  const [first, ...others] = argv
  if (first === undefined || first.startsWith('-')) return argv
  if (first !== 'help') return isCommand(first) ? argv : [first]
  const [name] = others
  if (name === undefined || name === 'help') return ['--help']
  return isCommand(name) ? [...others, '--help'] : [name]
}

function isCommand(word: string): boolean {
  return commandRows.some((one) => one.name === word)
}

/** Refuses flags between `sim` and `compare`, which commander would take for flags of `sim`. */
function checkFlagOrder(parent: Command, { name, examples }: CommandRow): void {
  const [lost] = Object.keys(parent.opts())
  if (lost === undefined) return
  const flag = parent.options.find((one) => one.attributeName() === lost)?.long ?? ''
  const message = `flags belong after the command: hearsay ${name} ${flag}`
  throw new CommandError(exits.usage, message, `for example: ${examples[0] ?? ''}`)
}

function rootCommand(io: Io): Command {
  const program = new Command('hearsay')
  prepare(program, io)
  program.description('Gossip for Node.js: membership, failure detection, events and shared state.')
  program.usage('<command> [flags]')
  program.helpCommand(false)
  // Without this, commander would read the flags of a subcommand as flags of its parent.
  program.enablePositionalOptions()
  program.configureHelp({
    subcommandTerm: (command) =>
      [command.name(), ...command.registeredArguments.map(term)].join(' '),
  })
  program.addHelpText(
    'after',
    [
      '',
      'Examples:',
      '  hearsay up 5                start five members and show how they gossip',
      '  hearsay agent --dev         start one member; repeat it in a second terminal',
      '  hearsay help <command>      show the flags and examples of a command',
    ].join('\n'),
  )
  return program
}

function term(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

/** Adds the commands without their flags. This is all that the list of commands needs. */
function addSummaries(program: Command): void {
  for (const { name, args = '', summary } of commandRows) {
    if (groupOf(name) === undefined) program.command(`${name} ${args}`).summary(summary)
  }
}

function commandOf(row: CommandRow, io: Io): Command {
  const command = new Command(ownWordOf(row.name))
  prepare(command, io)
  if (subcommandsOf(row.name).length > 0) withSubcommands(command)
  command.summary(row.summary)
  command.description(`${row.summary[0]?.toUpperCase() ?? ''}${row.summary.slice(1)}.`)
  if (row.args !== undefined) command.arguments(row.args)
  for (const flag of row.flags) command.addOption(optionOf(flag))
  for (const flag of commonFlagsOf(row)) {
    command.addOption(optionOf({ ...flag, group: 'Common:' }))
  }
  const examples = row.examples.map((line) => `  ${line}`).join('\n')
  command.addHelpText('after', `\nExamples:\n${examples}`)
  return command
}

/** Prepares a command with subcommands: flags after a subcommand's name are those of that one. */
function withSubcommands(command: Command): void {
  command.usage('[command] [flags]')
  command.helpCommand(false)
  command.enablePositionalOptions()
  command.configureHelp({ subcommandTerm: (one) => one.name() })
}

function prepare(command: Command, io: Io): void {
  command.exitOverride()
  command.addHelpOption(new Option('-h, --help', 'print this help').helpGroup('Common:'))
  command.configureOutput({
    writeOut: (text) => io.out.write(text),
    writeErr: (text) => io.err.write(text),
    getOutHelpWidth: () => io.out.columns,
    getErrHelpWidth: () => io.err.columns,
    // run.ts prints all errors, in one format.
    outputError: () => undefined,
  })
}

function optionOf(row: FlagRow): Option {
  const option = new Option(row.flags, row.help)
  if (row.choices !== undefined) option.choices(row.choices)
  if (row.hidden === true) option.hideHelp()
  if (row.group !== undefined) option.helpGroup(row.group)
  if (row.repeats === true) {
    option.argParser((value: string, before: readonly string[] | undefined) => [
      ...(before ?? []),
      // A switch that repeats, such as -vv, comes without a value.
      String(value),
    ])
  }
  return option
}

function texts(args: readonly unknown[]): readonly string[] {
  return args.flat().filter((one): one is string => typeof one === 'string')
}
