// All rows, in lanes: the rows of a lane run one after the other on one cluster, and lanes run in
// parallel. The short variants of all lanes take about the same time.

import type { Row } from '../row.ts'
import { holderRows } from './holders.ts'
import { latencyRows } from './latency.ts'
import { linkRows } from './links.ts'
import { lossRows } from './loss.ts'
import { partitionRows } from './partitions.ts'
import { processRows } from './processes.ts'
import { resourceRows } from './resources.ts'

/** All rows, in the order of the report. */
export const allRows: readonly Row[] = [
  ...lossRows,
  ...partitionRows,
  ...holderRows,
  ...latencyRows,
  ...linkRows,
  ...processRows,
  ...resourceRows,
]

const LANES: readonly (readonly string[])[] = [
  ['N11-300', 'N11-1000', 'N12', 'N1-1', 'N1-10', 'N1-30', 'N1-60', 'N13', 'N15', 'N16', 'R5'],
  ['N4', 'N5', 'N6', 'R1', 'R3-0.1', 'P13', 'P9'],
  ['N7', 'N8', 'N2-30', 'N2-60', 'N3', 'N9', 'N10'],
  ['P1', 'P2-4', 'P2-20', 'P2-120', 'R3-5', 'P4', 'N18', 'P6', 'P8'],
  ...holderRows.map(({ id }) => [id]),
]

/** The lanes with the selected rows; `undefined` selects all rows of the variant. */
export function lanesOf(isLong: boolean, wanted?: readonly string[]): readonly (readonly Row[])[] {
  const isWanted = ({ id, isShort }: Row) =>
    wanted === undefined
      ? isLong || isShort
      : wanted.some((one) => id === one || id.startsWith(`${one}-`))
  return LANES.map((ids) =>
    ids.map((id) => allRows.find((row) => row.id === id)).filter((row) => row !== undefined),
  )
    .map((lane) => lane.filter(isWanted))
    .filter((lane) => lane.length > 0)
}
