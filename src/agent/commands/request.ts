// `hearsay request MEMBER NAME [PAYLOAD or -]`: prints the answer of a member, escaped on a terminal
// and byte for byte in a pipe.

import { messageOf, payloadLine } from '../activity/message.ts'
import type { RunCommand } from '../command.ts'
import { exits, SEND_MS } from '../contract.ts'
import { memberWait } from '../member-wait.ts'

export const request: RunCommand = async (context) => {
  const { print } = context
  const [to = '', name = '', payload] = context.arguments
  const body = { to, name, ...(await messageOf(context, payload)) }
  const answer = await context.agent().ask('request', { body, ...memberWait(context, SEND_MS) })
  const text = () => {
    if (print.isWatched) print.line(payloadLine(answer))
    else print.bytes(Buffer.from(answer.payloadBase64, 'base64'))
  }
  print.answer({ kind: answer.kind, body: answer, text })
  return exits.done
}
