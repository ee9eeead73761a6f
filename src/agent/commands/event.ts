// `hearsay event NAME [PAYLOAD or -]`: sends an event to every member. `--wait` shows which
// members received it, from whom, when and over how many hops, until all have or time is up.

import { setTimeout as pause } from 'node:timers/promises'
import { payloadOf } from '../activity/message.ts'
import type { AgentClient } from '../client.ts'
import type { CommandContext, RunCommand } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import type { CoverageJson } from '../http/shapes.ts'
import { ANSWER_MS, SECOND_MEMBER_MS } from '../member-wait.ts'
import { coverageTable, spreadText } from '../terminal/coverage-table.ts'
import { plural, visible, visibleList } from '../terminal/text.ts'
import { measuredText } from '../terminal/time.ts'

const ASK_MS = 500
const POLL_MS = 100

/** Sends an event. */
export const event: RunCommand = async (context) => {
  const { print, flags, arguments: args } = context
  const name = args[0] ?? ''
  const payload = await payloadOf(context, args[1])
  if (flags.dryRun === true) {
    const line = `would send ${visible(name)} to all members, with ${plural(payload.length, 'byte')}`
    const body = { name, payloadBytes: payload.length }
    print.answer({ kind: 'DryRun', body, names: [name], text: () => print.line(line) })
    return exits.done
  }
  const client = context.agent()
  const sent = await client.ask('sendEvent', {
    body: {
      name,
      payloadBase64: Buffer.from(payload).toString('base64'),
      coalesce: flags.coalesce === true,
    },
    timeoutMs: context.hasTimeout ? context.timeoutMs : SECOND_MEMBER_MS + ANSWER_MS,
  })
  if (flags.wait === true) return await waitForAll(sent.id, client, context)
  const text = () => print.line(`sent ${visible(name)} as ${visible(sent.id)}`)
  print.answer({ kind: sent.kind, body: sent, names: [sent.id], text })
  return exits.done
}

/** Shows how an event spreads, until all members have received it or the time is up. */
export async function waitForAll(
  id: string,
  client: AgentClient,
  context: CommandContext,
): Promise<Exit> {
  const { io, print, timeoutMs } = context
  const startMs = io.nowMs()
  let report = await client.ask('coverage', askFor(id))
  while (report.missing.length > 0 && io.nowMs() - startMs < timeoutMs) {
    const all = report.heard.length + report.missing.length + report.silent.length
    const elapsed = measuredText(io.nowMs() - startMs)
    print.progress(`received by ${report.heard.length} of ${all} after ${elapsed}`)
    await pause(POLL_MS, undefined, { signal: context.signal })
    report = await client.ask('coverage', askFor(id))
  }
  print.endProgress()
  printCoverage(report, context)
  return judge(report)
}

function askFor(id: string) {
  return { param: id, query: { timeoutMs: String(ASK_MS) } }
}

function printCoverage(report: CoverageJson, { print }: CommandContext): void {
  print.answer({
    kind: report.kind,
    body: report,
    items: { kind: 'Receipt', rows: report.heard },
    names: report.heard.map((one) => one.name),
    text: () => {
      print.table(coverageTable(report))
      print.talk(print.paintTalk('dim', spreadText(report)))
    },
  })
}

function judge(report: CoverageJson): Exit {
  if (report.missing.length > 0) {
    const who = visibleList(report.missing)
    const hint = 'hearsay why NAME shows their status'
    throw new CommandError(exits.timedOut, `not received yet by ${who}`, hint)
  }
  return report.silent.length + report.cannotSay.length > 0 ? exits.partly : exits.done
}
