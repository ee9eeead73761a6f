// Generates docs/troubleshooting/faults.md from the table of faults.

import {
  conditions,
  countedFaults,
  type faultTable,
} from '../../../src/host/reports/faults/fault-table.ts'

type Row = (typeof faultTable)[keyof typeof faultTable]

const HEAD = `# Faults that hearsay reports

<!-- Made from the table of faults; do not edit. To make it anew:
     npm run docs -->

This page lists each fault that hearsay sees by itself, with its finding in [\`hearsay doctor\`](../troubleshooting.md#before-you-debug) and its
[alert](../production/monitoring.md). \`doctor\` asks all members, so run it at any of them. Names of metrics are shown without \`hearsay_\`.`

const COUNTED = `## Errors, refusals and losses

A finding names the members, the count, and the latest topics, maps or locks. It ends ten minutes after the last case, or with that process.
It is a note, which leaves the exit code alone. Those with ▲ are warnings if the asked member has them.
Those with ● lose work that no caller sees. They are warnings from the given number of cases on any one member, and \`doctor\` then exits with 1.

\`HearsayFaultLasts\` fires when one member counts three cases in five minutes, for ten minutes on end. Its label \`fault\` is the name of the finding.`

const CONDITIONS = `## Conditions

These findings last as long as their cause. \`skipped\` and \`unscheduled\` are notes, and the others are warnings or errors.`

const UNSEEN = `## What hearsay does not report

- An error that your listener, handler or job catches. Throw it again after you log it.
- A listener that never ends, and a message that has no subscriber. Both can be intended.
- An error in the callback of \`lock\` or \`update\`, a wrong argument, and a failed \`node.send\`, \`sync\` or \`ready\`. Only the caller gets these.
- An error of the logger, which goes to standard error, or of the function in \`join\`, which goes to the log.`

/** The whole page. */
export function faultsPage(): string {
  const counted = Object.entries(countedFaults).map(([name, row]) =>
    line(`\`${name}\`${row.warns ? ' ▲' : ''}${row.lostFrom ? ` ● ${row.lostFrom}` : ''}`, row),
  )
  const others = Object.entries<Row>(conditions).map(([name, row]) => line(`\`${name}\``, row))
  return [HEAD, COUNTED, table(counted), CONDITIONS, table(others), UNSEEN].join('\n\n')
}

function table(lines: readonly string[]): string {
  return ['| finding | fault | metric | alert |', '| --- | --- | --- | --- |', ...lines].join('\n')
}

function line(finding: string, { says, metrics, alerts, page }: Row): string {
  const alert = 'noneBecause' in alerts ? `none: ${alerts.noneBecause}` : codes(alerts)
  const names = alert.includes('FaultLasts') ? ['faults_total', ...metrics] : metrics
  const shown = `${codes(names.slice(0, 3))}${names.length > 3 ? ' and others' : ''}`
  const path = page.startsWith('troubleshooting/') ? page.replace(/^.*?\//, '') : `../${page}`
  return `| ${finding} | [${says}](${path}) | ${shown} | ${alert} |`
}

const codes = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(', ')
