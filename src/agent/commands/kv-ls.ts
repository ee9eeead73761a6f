// `hearsay kv ls [PREFIX]`: lists keys as a table, with the beginning of each value.

import type { AgentClient, Question } from '../client.ts'
import { type RunCommand, textFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { LIST_MAX } from '../http/state-shapes.ts'
import { isInternalMap } from '../internal-maps.ts'
import { answerMs, syncQuery } from '../kv/acks.ts'
import { type KeyScope, scopeOf } from '../kv/key-scope.ts'
import { exitOfList, WHOLE } from '../kv/whole-list.ts'
import { ownKeysTable, sharedKeysTable } from '../terminal/keys-table.ts'
import type { Printer } from '../terminal/printer.ts'
import type { Table } from '../terminal/table.ts'
import { listed, plural, visible } from '../terminal/text.ts'

/** Lists keys. */
export const kvLs: RunCommand = async (context) => {
  const scope = scopeOf(context)
  const limit = limitOf(textFlag(context.flags, 'limit'))
  const query = {
    prefix: context.arguments[0] ?? '',
    ...(limit === undefined ? WHOLE : { limit }),
    ...syncQuery(context),
  }
  const question = { query, timeoutMs: answerMs(context) }
  const client = context.agent()
  const { print } = context
  let more: number
  if (scope.kind === 'map') {
    const list = await client.ask('sharedKeys', { param: scope.map, ...question })
    const isSaid = list.keys.length === 0 || context.flags.map === undefined
    const where = isSaid ? await otherMapsText(client, scope.map) : ''
    printList(list, sharedKeysTable(list.keys, list.at), print, where)
    more = list.more
  } else {
    const list = await ownKeysFrom(client, scope, question)
    printList(list, ownKeysTable(list.keys, list.at), print)
    more = list.more
  }
  if (limit === undefined) return exitOfList(print, more, 'give a prefix')
  // The table has this in its last line.
  if (more > 0 && print.format !== 'text' && print.format !== 'wide')
    print.talk(`--limit ${limit} leaves out ${more} more`)
  return exits.done
}

/** Names the other maps that have keys, so that nobody takes one map for all. Empty if there is none. */
async function otherMapsText(client: AgentClient, map: string): Promise<string> {
  const { maps } = await client.ask('sharedMaps', { query: WHOLE })
  const others = maps
    .filter(({ type, name }) => type === 'map' && name !== map && !isInternalMap(name))
    .map(({ name, keys }) => `${visible(name)} (${keys})`)
  if (others.length === 0) return ''
  return ` in the map ${visible(map)}; --map NAME lists those of ${listed(others)}`
}

interface List {
  readonly kind: string
  readonly keys: readonly { readonly key: string }[]
  readonly more: number
}

function printList(list: List, table: Table, print: Printer, where = ''): void {
  const { kind, keys, more } = list
  print.answer({
    kind,
    body: list,
    items: { kind: kind.replace('List', ''), rows: keys },
    names: keys.map(({ key }) => key),
    text: () => {
      print.table(table)
      const rest = more === 0 ? '' : `, and ${more} more`
      print.talk(print.paintTalk('dim', `${plural(keys.length, 'key')}${where}${rest}`))
    },
  })
}

async function ownKeysFrom(
  client: AgentClient,
  scope: Exclude<KeyScope, { kind: 'map' }>,
  question: Question<'ownKeys'>,
) {
  switch (scope.kind) {
    case 'own':
      return await client.ask('ownKeys', question)
    case 'node':
      return await client.ask('nodeKeys', { param: scope.node, ...question })
    case 'nodes':
      return await client.ask('stateKeys', question)
  }
}

function limitOf(text: string | undefined): string | undefined {
  if (text === undefined || (/^[1-9]\d{0,5}$/.test(text) && Number(text) <= LIST_MAX)) return text
  const message = `--limit: a number from 1 to ${LIST_MAX} expected, got ${visible(text)}`
  throw new CommandError(exits.usage, message)
}
