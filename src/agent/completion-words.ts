// Words that shell completion offers after `hearsay`, taken from the catalog: flags, their values
// and arguments. completion-scripts.ts turns them into scripts.

import { type CommandRow, type FlagRow, groupOf, ownWordOf } from './command.ts'

/** All commands, common flags included. */
export type Rows = readonly CommandRow[]

/** A flag as it is typed. */
export interface FlagWord {
  /** `--output`. */
  readonly long: string
  /** `-o`, if it has one. */
  readonly short: string | undefined
  readonly help: string
  readonly value: FlagValue
}

/** The value of a flag: none, one of a few words, a file, or any text. */
export type FlagValue =
  | { readonly kind: 'none' | 'file' | 'any' }
  | { readonly kind: 'words'; readonly words: readonly string[] }

/** Commands whose argument is a member. */
export const TAKES_MEMBER: readonly string[] = ['why', 'remove', 'leave']

/** The flags of a command that its help shows. */
export function flagWordsOf(row: CommandRow): readonly FlagWord[] {
  return row.flags.filter((flag) => flag.hidden !== true).map(flagWord)
}

function flagWord(flag: FlagRow): FlagWord {
  const [long = ''] = /--[a-z-]+/.exec(flag.flags) ?? []
  const [short] = /^-[a-z]\b/.exec(flag.flags) ?? []
  return { long, short, help: flag.help, value: flagValue(flag) }
}

function flagValue({ flags, choices, values }: FlagRow): FlagValue {
  const words = choices ?? values
  if (!flags.includes('<')) return { kind: 'none' }
  if (words !== undefined) return { kind: 'words', words }
  return { kind: flags.endsWith('<file>') ? 'file' : 'any' }
}

/** Words that may follow the command: the choices of its argument, or its subcommands. */
export function argumentWords(row: CommandRow, rows: Rows): readonly string[] {
  const under = rows.filter((one) => groupOf(one.name) === row.name)
  return [...(row.argumentChoices ?? []), ...under.map((one) => ownWordOf(one.name))]
}

/** Commands that are not subcommands. */
export function firstWords(rows: Rows): Rows {
  return rows.filter((row) => groupOf(row.name) === undefined)
}

/** Full names of subcommands: `sim compare`. */
export function twoWords(rows: Rows): readonly string[] {
  return rows.map((row) => row.name).filter((name) => groupOf(name) !== undefined)
}

/** A value to offer, and each `command --flag` that takes it. */
export interface ValueContext {
  readonly value: FlagValue
  readonly contexts: readonly string[]
}

/** Lists all flags that take a value; those with equal values share one entry. */
export function valueContexts(rows: Rows): readonly ValueContext[] {
  const contextsByValue = new Map<string, { value: FlagValue; contexts: string[] }>()
  for (const row of rows) {
    for (const { long, short, value } of flagWordsOf(row)) {
      if (value.kind === 'none') continue
      const key = JSON.stringify(value)
      const held = contextsByValue.get(key) ?? { value, contexts: [] }
      const names = short === undefined ? [long] : [short, long]
      held.contexts.push(...names.map((name) => `${row.name} ${name}`))
      contextsByValue.set(key, held)
    }
  }
  return [...contextsByValue.values()]
}
