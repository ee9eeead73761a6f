// `hearsay trace`: sends a test rumor, which no application receives, and shows how it spreads.

import { TRACE_EVENT } from '../../host/base/trace-event.ts'
import type { RunCommand } from '../command.ts'
import { waitForAll } from './event.ts'

export const trace: RunCommand = async (context) => {
  const client = context.agent()
  const sent = await client.ask('sendEvent', { body: { name: TRACE_EVENT } })
  return await waitForAll(sent.id, client, context)
}
