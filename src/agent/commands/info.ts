// `hearsay info`: shows the agent, and its options with the origin of each value.

import type { RunCommand } from '../command.ts'
import { exits } from '../contract.ts'
import { detectionText } from '../detection.ts'
import type { InfoJson } from '../http/shapes.ts'
import type { Printer } from '../terminal/printer.ts'
import { visible } from '../terminal/text.ts'
import { ageText, clockText, parseTimestamp } from '../terminal/time.ts'

/** Prints the agent; `-o wide` lists options at their defaults too. */
export const info: RunCommand = async ({ print, agent }) => {
  const report = await agent().ask('info')
  print.answer({
    kind: report.kind,
    body: report,
    names: [report.name],
    text: () => printInfo(report, print),
  })
  return exits.done
}

function printInfo(report: InfoJson, print: Printer): void {
  const { usualMs, members } = report.detection
  const detection =
    usualMs === 0
      ? 'never: probeInterval is 0'
      : `${detectionText(report.detection)} (${members} members)`
  const started = clockText(parseTimestamp(report.startedAt)).slice(0, 8)
  const lines: readonly (readonly [string, string])[] = [
    ['name', report.name],
    ['address', bothAddresses(report)],
    ...(report.addressReason === undefined ? [] : [['', report.addressReason] as const]),
    ['http', report.url],
    ['process', `${report.pid}, up ${ageText(report.uptimeMs)} since ${started}`],
    ['version', `${report.version} on Node ${report.node}`],
    ['profile', `${report.profile}${report.strict ? ', strict' : ''}, as ${report.application}`],
    ['label', report.label === '' ? 'none' : report.label],
    ['encrypted', report.encrypted ? 'yes' : 'no: anyone who can reach the address can join'],
    ...openRow(report),
    ['detects crash', detection],
  ]
  for (const [name, value] of lines) {
    print.line(`${print.paint('dim', name.padEnd(14))} ${visible(value, 1000)}`)
  }
  const isWide = print.format === 'wide'
  const shown = report.config.filter((row) => isWide || row.origin !== 'default')
  print.line()
  if (shown.length === 0)
    return print.line('all options have their default values; -o wide lists them')
  print.table({
    columns: ['OPTION', 'VALUE', 'FROM', 'DEFAULT'],
    rows: shown.map((row) => [row.key, valueText(row.value), row.origin, row.initial]),
  })
}

/** Names the interfaces of the agent that outsiders can reach, if any. */
function openRow({ exposed }: InfoJson): readonly (readonly [string, string])[] {
  return exposed.length === 0 ? [] : [['open', `${exposed.join(', ')}; see hearsay doctor`]]
}

function bothAddresses({ address, bound }: InfoJson): string {
  return address === bound ? address : `${address}, listening on ${bound}`
}

function valueText(value: InfoJson['config'][number]['value']): string {
  if (Array.isArray(value)) return value.join(',')
  if (typeof value !== 'object') return String(value)
  return Object.entries(value)
    .map(([key, one]) => `${key}=${one}`)
    .join(',')
}
