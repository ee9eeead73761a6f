// Reads a message from the command line, and formats a payload for a terminal.

import { type CommandContext, listFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { noteEncoding } from '../terminal/encoding-note.ts'
import { visible } from '../terminal/text.ts'

/** In Base64, this leaves room for names and headers in a body of 64 KiB. */
const PAYLOAD_BYTES_MAX = 45_000

export async function messageOf(context: CommandContext, given?: string) {
  const headers = Object.fromEntries(listFlag(context.flags, 'header').map(headerOf))
  const payload = await payloadOf(context, given)
  return { headers, payloadBase64: Buffer.from(payload).toString('base64') }
}

/** The bytes of an argument, or of standard input if the argument is `-`. */
export async function payloadOf({ io, print, signal }: CommandContext, given = '') {
  const payload =
    given === '-' ? await io.readInput({ bytesMax: PAYLOAD_BYTES_MAX, signal }) : Buffer.from(given)
  if (payload === undefined || payload.length > PAYLOAD_BYTES_MAX) {
    const message = `the payload is larger than ${PAYLOAD_BYTES_MAX} bytes, the limit of this command`
    throw new CommandError(
      exits.failed,
      message,
      'send it with the library, or send a reference to it',
    )
  }
  noteEncoding(print, payload)
  return payload
}

function headerOf(pair: string): [string, string] {
  const at = pair.indexOf(':')
  if (at > 0) return [pair.slice(0, at), pair.slice(at + 1).trim()]
  throw new CommandError(exits.usage, `--header: key:value expected, got ${visible(pair)}`)
}

export function payloadLine({ text, payloadBase64 }: Readonly<Record<string, unknown>>): string {
  if (payloadBase64 === null) return '(too large to show)'
  return visible(String(text ?? `(base64) ${payloadBase64}`), Number.POSITIVE_INFINITY)
}
