// Explains a command line that the parser refused: the nearest valid word and an example. Loaded
// only then.

import { nearest } from '../host/base/suggest.ts'
import { commandRows, commonFlags, commonFlagsOf, rowOf, subcommandsOf } from './catalog.ts'
import { type CommandRow, type FlagRow, ownWordOf, withLoadedFlags } from './command.ts'
import { CommandError, exits } from './contract.ts'
import { visible } from './terminal/text.ts'

/** An error as commander throws it. */
interface ParserError extends Error {
  /** `commander.unknownOption`. */
  readonly code: string
}

/** Builds the error from commander's, for the words after `hearsay`. */
export async function usageError(
  error: ParserError,
  argv: readonly string[],
): Promise<CommandError> {
  const named = rowOf(argv)
  const near = nearestWord(error.code, argv, named && (await withLoadedFlags(named)))
  const said = error.message.replace(/^error: /, '').split('\n')[0] ?? ''
  const message = near?.message ?? visible(said, 400)
  const row = rowOf(near?.command.split(' ') ?? argv)
  const examples = row?.examples ?? []
  const { word = '' } = near ?? {}
  const example = examples.find((line) => line.includes(word)) ?? examples[0] ?? 'hearsay --help'
  const help = near === undefined ? '' : `; ${near.help}`
  return new CommandError(exits.usage, `${message}${help}`, `for example: ${example}`, error)
}

/** The word that the user probably meant, and its command. */
interface NearWord {
  readonly word: string
  readonly command: string
  readonly help: string
  /** An error message that is clearer than commander's. */
  readonly message?: string
}

function nearestWord(
  code: string,
  argv: readonly string[],
  row: CommandRow | undefined,
): NearWord | undefined {
  const [first = ''] = argv
  if (code === 'commander.unknownCommand') return nearestCommand(first)
  if (code === 'commander.excessArguments') return longDash(argv) ?? nearestSubcommand(argv)
  if (code !== 'commander.unknownOption') return undefined
  if (row === undefined) return misplacedFlag(first, argv[1])
  // A group does not know the flags of its commands, so a misspelt command looks like a wrong flag.
  const isMisspelt = row.name === first && /^[a-z]/.test(argv[1] ?? '')
  const command = isMisspelt ? nearestSubcommand(argv) : undefined
  if (command !== undefined) return command
  const flags = [...row.flags, ...commonFlagsOf(row)]
  const known = flags.flatMap((flag) => longNames(flag.flags))
  const wrong = argv.find((word) => word.startsWith('-') && !known.includes(flagPart(word)))
  if (wrong === undefined) return switchWithValue(row, argv, known)
  const word = nearestFlag(flagPart(wrong), flags)
  if (word === undefined) {
    return { word: '', command: row.name, help: `hearsay help ${row.name} lists its flags` }
  }
  return { word, command: row.name, help: `did you mean ${word}?` }
}

/** Finds a long dash: word processors and web pages put it in place of two short ones. */
function longDash(argv: readonly string[]): NearWord | undefined {
  const [command = ''] = argv
  const wrong = argv.find((word) => /^[\u2010-\u2015\u2212]/.test(word))
  if (wrong === undefined) return undefined
  const word = `--${wrong.replace(/^[-\u2010-\u2015\u2212]+/, '')}`
  const message = `${visible(wrong)} begins with a typographic dash instead of two hyphens`
  return { word, command, message, help: `type ${visible(word)}` }
}

/** Explains `--strict=false`, which other programs accept. */
function switchWithValue(
  { name, flags }: CommandRow,
  argv: readonly string[],
  known: readonly string[],
): NearWord | undefined {
  const isSwitch = (word: string) => flags.some((flag) => flag.flags.split(/[ ,]+/).at(-1) === word)
  const wrong = argv.find((word) => word.includes('=') && isSwitch(flagPart(word)))
  if (wrong === undefined) return undefined
  const word = flagPart(wrong)
  const off = word.replace('--', '--no-')
  const help = known.includes(off) ? `use ${off} to switch it off` : 'leave it out to switch it off'
  return { word, command: name, message: `${word} takes no value`, help }
}

/** Explains `sim compar`, which commander reports as one argument too many. */
function nearestSubcommand(argv: readonly string[]): NearWord | undefined {
  const [group = '', ...others] = argv
  const known = subcommandsOf(group).map((one) => ownWordOf(one.name))
  const wrong = others.find((word) => !word.startsWith('-'))
  if (known.length === 0 || wrong === undefined) return undefined
  if (known.includes(wrong)) return excessWords(`${group} ${wrong}`)
  const near = nearest(wrong, known)
  const message = `no such command: ${group} ${visible(wrong)}`
  if (near !== undefined) {
    const command = `${group} ${near}`
    return { word: '', command, message, help: `did you mean ${command}?` }
  }
  return {
    word: '',
    command: group,
    message,
    help: `hearsay ${group} has the commands ${known.join(', ')}`,
  }
}

/** Explains that a valid command has too many arguments. */
function excessWords(command: string): NearWord | undefined {
  const row = commandRows.find((one) => one.name === command)
  const takes = row?.args === undefined ? 'takes no arguments' : `takes ${row.args}`
  const message = `too many arguments: hearsay ${command} ${takes}`
  return { word: '', command, message, help: 'put quotes around an argument with spaces' }
}

function nearestCommand(wrong: string): NearWord | undefined {
  const names = commandRows.map((one) => one.name)
  const command = nearest(wrong, [...names, 'help'])
  if (command === undefined) return undefined
  return { word: '', command, help: `did you mean ${command}?` }
}

/** Explains that a common flag stands before the command instead of after it. */
function misplacedFlag(flag: string, next: string | undefined): NearWord | undefined {
  const command = commandRows.find((one) => one.name === next)?.name ?? 'members'
  const isCommon = commonFlags.some((one) => one.flags.split(/[ ,]+/).includes(flagPart(flag)))
  if (!isCommon) return undefined
  return { word: '', command, help: `flags belong after the command: hearsay ${command} ${flag}` }
}

/** Finds the nearest flag by its own name, or by its name in other programs. */
function nearestFlag(wrong: string, flags: readonly FlagRow[]): string | undefined {
  const nameByWord = new Map<string, string>()
  for (const flag of flags) {
    const [name = ''] = longNames(flag.flags)
    for (const word of [...longNames(flag.flags), ...(flag.aka ?? [])]) nameByWord.set(word, name)
  }
  return nameByWord.get(nearest(wrong, [...nameByWord.keys()]) ?? '')
}

function longNames(flags: string): readonly string[] {
  return flags.split(/[ ,]+/).filter((part) => part.startsWith('--'))
}

function flagPart(word: string): string {
  return word.split('=')[0] ?? word
}
