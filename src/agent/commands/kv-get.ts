// `hearsay kv get KEY`: prints the value of a key, byte for byte into a pipe or a file. On a
// terminal it escapes control characters and refuses binary values, which could control it.

import type { RunCommand } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import type { StateKeyJson } from '../http/state-shapes.ts'
import { answerMs, syncQuery } from '../kv/acks.ts'
import { askKey } from '../kv/key.ts'
import { scopeOf } from '../kv/key-scope.ts'
import type { Printer } from '../terminal/printer.ts'
import { plural, visible } from '../terminal/text.ts'

/** Prints a value; exit 6 if there is no such key. */
export const kvGet: RunCommand = async (context) => {
  const { print, arguments: args } = context
  const scope = scopeOf(context)
  const question = { key: args[0] ?? '', query: syncQuery(context), timeoutMs: answerMs(context) }
  const found = await askKey(context.agent(), scope, question)
  print.answer({ kind: found.kind, body: found, text: () => printValue(found, print) })
  return exits.done
}

type Value = Pick<StateKeyJson, 'text' | 'valueBase64' | 'sizeBytes'>

function printValue({ text, valueBase64, sizeBytes }: Value, print: Printer): void {
  if (!print.isWatched) return print.bytes(Buffer.from(valueBase64, 'base64'))
  if (text !== null) {
    for (const line of text.replace(/\n$/, '').split('\n')) print.line(visible(line, sizeBytes))
    return
  }
  const hint = 'to write it to a file, add > FILE'
  throw new CommandError(
    exits.failed,
    `the value is not text, but ${plural(sizeBytes, 'byte')} of binary data`,
    hint,
  )
}
