// Shows how a rumor spread: which members received it, from whom, how long after the first, and
// over how many hops.

import type { CoverageJson } from '../http/shapes.ts'
import type { Table } from './table.ts'
import { plural, visibleList } from './text.ts'
import { measuredText } from './time.ts'

/** Builds one row for each member that received it, the earliest first. */
export function coverageTable(report: CoverageJson): Table {
  const originMs = originOf(report)
  return {
    columns: ['NAME', 'FROM', 'HOPS', 'AFTER'],
    rows: report.heard.map(({ name, from, atMs, hops }) => [
      name,
      from === '' ? '(origin)' : from,
      hops === null ? '?' : String(hops),
      from === '' ? '-' : measuredText(Math.max(0, atMs - originMs)),
    ]),
  }
}

/** `received by 5 of 5, the last one after 12ms, over at most 2 hops`. */
export function spreadText(report: CoverageJson): string {
  const { heard, missing, silent, cannotSay } = report
  const all = heard.length + missing.length + silent.length
  const last = heard[heard.length - 1]
  const hops = Math.max(0, ...heard.map((one) => one.hops ?? 0))
  const after = measuredText(Math.max(0, (last?.atMs ?? 0) - originOf(report)))
  const spread =
    heard.length > 1 ? `, the last one after ${after}, over at most ${plural(hops, 'hop')}` : ''
  const lacking = missing.length === 0 ? '' : `; not yet by ${visibleList(missing)}`
  const quiet = silent.length === 0 ? '' : `; no answer from ${visibleList(silent)}`
  const mute =
    cannotSay.length === 0
      ? ''
      : `; unknown for members that do not run hearsay: ${visibleList(cannotSay)}`
  return `received by ${heard.length} of ${all}${spread}${lacking}${quiet}${mute}`
}

/** Returns when the first member received it: the origin, unless clocks differ. */
export function originOf({ heard }: CoverageJson): number {
  const origin = heard.find((one) => one.from === '') ?? heard[0]
  return origin?.atMs ?? 0
}
