// Reads the argument and the flags that name a shared value, for `kv explain` and `kv compare`.

import { nearest } from '../../host/base/suggest.ts'
import { sharedKinds, singleKinds } from '../choices.ts'
import { type CommandContext, textFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { listed, visible } from '../terminal/text.ts'
import { MAP } from './key-scope.ts'

export interface ValueQuery {
  readonly name: string
  readonly key: string
  readonly type: string
}

/** The value in words. */
export function thingOf({ type, name, key }: ValueQuery): string {
  return singleKinds.includes(type) ? `the ${type} ${name}` : `${key} in the ${type} ${name}`
}

/** Builds the query. For types without keys, such as counters, the argument is the name. */
export function valueQueryOf(context: CommandContext, command: 'explain' | 'compare'): ValueQuery {
  const [given = ''] = context.arguments
  if (given === '') {
    throw new CommandError(exits.usage, 'the key is empty; it needs at least one character')
  }
  const type = typeOf(context)
  const map = textFlag(context.flags, 'map')
  if (type === 'map' || type === 'multi' || type === 'custom') {
    return { name: map ?? MAP, key: given, type }
  }
  if (singleKinds.includes(type)) {
    if (map === undefined) return { name: given, key: '', type }
    const message = `--map: a ${type} does not belong to a map; leave the flag out`
    const example = `for example: hearsay kv ${command} visits --type counter`
    throw new CommandError(exits.usage, message, example)
  }
  if (map !== undefined) return { name: map, key: given, type }
  const example = `for example: hearsay kv ${command} 10.0.0.9 --type set --map blocked`
  throw new CommandError(
    exits.usage,
    'the name of the set is missing: give it with --map NAME',
    example,
  )
}

function typeOf({ flags }: CommandContext): string {
  const text = textFlag(flags, 'type')
  if (text === undefined) return 'map'
  if (sharedKinds.some((one) => one === text)) return text
  const near = nearest(text, sharedKinds)
  const help = near === undefined ? `one of ${listed(sharedKinds)}` : `did you mean ${near}?`
  throw new CommandError(exits.usage, `--type: unknown type ${visible(text)}; ${help}`)
}
