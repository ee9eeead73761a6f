// `hearsay kv compare KEY`: asks all members whether they hold the same version of a shared key.

import type { RunCommand } from '../command.ts'
import { exits } from '../contract.ts'
import type { AnswerOf } from '../http/routes.ts'
import { thingOf, valueQueryOf } from '../kv/value-query.ts'
import { memberWait } from '../member-wait.ts'
import { listed, visible } from '../terminal/text.ts'

type Report = AnswerOf<'compare'>

const WAIT_MS = 2000

const UNKNOWN = {
  silent: 'no answer from',
  absent: 'failed members may have any version:',
} as const

/** Prints the members by their version; exit 4 if some of them did not answer. */
export const kvCompare: RunCommand = async (context) => {
  const { print } = context
  const value = valueQueryOf(context, 'compare')
  const { query, timeoutMs } = memberWait(context, WAIT_MS)
  const report = await context.agent().ask('compare', { query: { ...value, ...query }, timeoutMs })
  const rows = groupsOf(report)
  print.answer({
    kind: report.kind,
    body: report,
    items: { kind: 'VersionGroup', rows },
    names: report.behind,
    text: () => {
      const cells = rows.map(({ version, members }) => [
        version,
        String(members.length),
        namesOf(members),
      ])
      print.table({ columns: ['VERSION', 'COUNT', 'MEMBERS'], rows: cells })
      if (!report.exists) print.talk(`the agent has no value for ${visible(thingOf(value), 400)}`)
      for (const [reason, text] of Object.entries(UNKNOWN)) {
        const names = report.unknown.filter((one) => one.reason === reason).map(({ name }) => name)
        if (names.length > 0) print.talk(`${text} ${namesOf(names)}`)
      }
    },
  })
  return report.unknown.length > 0 ? exits.partly : exits.done
}

function groupsOf({ seenBy, same, behind, ahead }: Report) {
  const groups = [
    { version: 'same', members: [seenBy, ...same] },
    { version: 'behind', members: behind },
    { version: 'ahead', members: ahead },
  ]
  return groups.filter(({ members }) => members.length > 0)
}

function namesOf(names: readonly string[]): string {
  return listed(
    names.map((name) => visible(name)),
    12,
  )
}
