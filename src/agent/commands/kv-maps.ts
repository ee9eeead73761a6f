// `hearsay kv maps [PREFIX]`: lists the shared maps, counters, sets and so on that have keys.

import type { RunCommand } from '../command.ts'
import { exitOfList, WHOLE } from '../kv/whole-list.ts'
import { sizeText } from '../size-text.ts'
import { plural } from '../terminal/text.ts'

/** Prints a row for each of them. */
export const kvMaps: RunCommand = async ({ print, agent, arguments: [prefix = ''] }) => {
  const list = await agent().ask('sharedMaps', { query: { prefix, ...WHOLE } })
  const { kind, maps, more } = list
  const rows = maps.map(({ type, name, keys, sizeBytes }) => [
    name,
    type,
    String(keys),
    sizeText(sizeBytes),
  ])
  print.answer({
    kind,
    body: list,
    items: { kind: 'SharedMap', rows: maps },
    names: maps.map(({ name }) => name),
    text: () => {
      print.table({ columns: ['NAME', 'TYPE', 'KEYS', 'SIZE'], rows })
      print.talk(print.paintTalk('dim', plural(maps.length, 'name')))
    },
  })
  return exitOfList(print, more, 'give a prefix')
}
