// `hearsay pub TOPIC [PAYLOAD or -]`: publishes a message, and names the members that took it.

import { messageOf } from '../activity/message.ts'
import type { RunCommand } from '../command.ts'
import { exits, SEND_MS } from '../contract.ts'
import { memberWait } from '../member-wait.ts'
import { visible, visibleList } from '../terminal/text.ts'

export const pub: RunCommand = async (context) => {
  const { print } = context
  const [topic = '', payload] = context.arguments
  const body = { topic, ...(await messageOf(context, payload)) }
  const sent = await context.agent().ask('publish', { body, ...memberWait(context, SEND_MS) })
  const receivers = visibleList(sent.taken) || 'no subscriber'
  const text = () => print.line(`published on ${visible(topic)}; ${receivers} received it`)
  print.answer({ kind: sent.kind, body: sent, names: sent.taken, text })
  for (const { name, message } of sent.failed)
    print.talk(`failed for ${visible(name)}: ${visible(message, 1000)}`)
  return sent.failed.length > 0 ? exits.partly : exits.done
}
