// `hearsay kv rm KEY`: asks for confirmation, then deletes a key.

import type { RunCommand } from '../command.ts'
import { exits } from '../contract.ts'
import { ackText, exitOfAcks, writeWait } from '../kv/acks.ts'
import { askKey } from '../kv/key.ts'
import { writtenScopeOf } from '../kv/key-scope.ts'
import { plural, visible } from '../terminal/text.ts'

/** Deletes a key; exit 6 if there is none. */
export const kvRm: RunCommand = async (context) => {
  const { print, flags, arguments: args } = context
  const scope = writtenScopeOf(context)
  const key = args[0] ?? ''
  const shown = visible(key)
  const client = context.agent()
  const { sizeBytes } = await askKey(client, scope, { key })
  const what = `${shown}, which holds ${plural(sizeBytes, 'byte')}`
  if (flags.dryRun === true) {
    const line = `would delete ${what}`
    print.answer({ kind: 'DryRun', body: { key }, names: [key], text: () => print.line(line) })
    return exits.done
  }
  if (!(await context.confirm(`Delete ${what}?`))) {
    print.talk('cancelled; nothing was changed')
    return exits.failed
  }
  const question = { key, ...writeWait(context) }
  const done =
    scope.kind === 'own'
      ? await client.ask('deleteOwnKey', question)
      : await client.ask('deleteSharedKey', { param: scope.map, ...question })
  const text = () => print.talk(`deleted ${shown}${ackText(done)}`)
  print.answer({ kind: done.kind, body: done, names: [key], text })
  return exitOfAcks(done)
}
