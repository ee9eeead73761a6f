// `hearsay views`: groups members by the checksum of their member tables, and shows which of them
// disagree, and about which members.

import type { RunCommand } from '../command.ts'
import { exits } from '../contract.ts'
import type { ViewsJson } from '../http/shapes.ts'
import { memberWait } from '../member-wait.ts'
import { agreementText } from '../terminal/members-table.ts'
import type { Printer } from '../terminal/printer.ts'
import { listed, plural, visible, visibleList } from '../terminal/text.ts'

const WAIT_MS = 2000

/** Asks all members; exit 4 if some did not answer. */
export const views: RunCommand = async (context) => {
  const { print } = context
  const report = await context.agent().ask('views', memberWait(context, WAIT_MS))
  print.answer({
    kind: report.kind,
    body: report,
    items: { kind: 'ViewGroup', rows: report.groups },
    names: report.groups.map((group) => group.checksum),
    text: () => printViews(report, print),
  })
  return report.silent.length > 0 ? exits.partly : exits.done
}

function printViews(report: ViewsJson, print: Printer): void {
  print.table({
    columns: ['VIEW', 'ALIVE', 'SEEN BY'],
    rows: report.groups.map((group) => [
      { text: group.checksum, shade: isOurs(group.checksum, report) ? 'green' : 'yellow' },
      String(group.alive),
      listed(group.members, 12),
    ]),
  })
  for (const { at, about, ours, theirs } of report.disagreements) {
    const theirView = `${visible(at)} sees ${visible(about)} as ${visible(theirs)}`
    print.line(`${theirView}, ${visible(report.self.name)} as ${visible(ours)}`)
  }
  if (report.silent.length > 0) print.talk(`no answer from ${visibleList(report.silent)}`)
  if (report.cannotSay.length > 0) {
    print.talk(`not supported by members that do not run hearsay: ${visibleList(report.cannotSay)}`)
  }
  print.talk(print.paintTalk('dim', summary(report)))
}

function isOurs(checksum: string, report: ViewsJson): boolean {
  return checksum === report.self.checksum
}

function summary(report: ViewsJson): string {
  const { length } = report.groups
  if (length > 1) return `${plural(length, 'view')}: ${agreementText(report)}`
  return agreementText(report)
}
