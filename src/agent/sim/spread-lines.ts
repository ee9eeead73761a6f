// Draws the spread of a rumor as lines for a terminal: one bar a round, as wide as the share of
// living nodes that know it, and the range of the runs in figures. Used live and for the answer.

import { percentText, type Summary } from '../../sim/index.ts'
import type { Paint } from '../terminal/style.ts'

/** Columns beside a bar: round, share and range, at their widest. */
const BESIDE = 43
/** The same without the range. */
const BESIDE_NARROW = 18
const BAR_MAX = 44
const BAR_MIN = 10
/** The narrowest terminal on which bars are useful. */
export const columnsMin = BESIDE_NARROW + BAR_MIN
const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'] as const

/** The space for the lines. */
export interface LinesLayout {
  /** Width of the terminal, at least `columnsMin`; a narrow one shows no range. */
  readonly columns: number
  /** Largest number of bars, at least 2; the first and the last round are always shown. */
  readonly rows: number
  readonly paint: Paint
}

/** A header, then bars up to the last round with news. */
export function spreadLines(summary: Summary, layout: LinesLayout): readonly string[] {
  const { plan } = summary
  const { columns, paint } = layout
  const isNarrow = columns < BESIDE + BAR_MIN
  const room = Math.max(BAR_MIN, Math.min(BAR_MAX, columns - (isNarrow ? BESIDE_NARROW : BESIDE)))
  const rounds = roundsWithNews(summary)
  const bars = shownRounds(rounds.length, layout.rows).flatMap((at) => {
    const row = rounds[at]
    if (row === undefined) return []
    const { mean, p5, p95 } = row.informed
    const bar = barOf(mean / plan.alive, room)
    const cells = [String(row.round).padStart(5), percentText(mean / plan.alive).padStart(9)]
    const start = `${cells.join(' ')}  ${paint('cyan', bar)}`
    if (isNarrow) return [start]
    const range = `${percentText(p5 / plan.alive)} – ${percentText(p95 / plan.alive)}`
    return [`${start}${' '.repeat(room - bar.length)}  ${paint('dim', range)}`]
  })
  const header = isNarrow ? '' : `${' '.repeat(room + 2)}5–95 % of runs`
  return [paint('bold', `round   have it  ${header}`.trimEnd()), ...bars]
}

/** Returns the rounds up to the last in which a node was informed; a run may go on long after. */
export function roundsWithNews({ byRound, lastNews }: Summary): Summary['byRound'] {
  return byRound.slice(0, lastNews.max + 1)
}

/** Returns the numbers of all rounds, or of as many as fit, with the first and the last. */
function shownRounds(rounds: number, rows: number): readonly number[] {
  if (rounds <= rows) return Array.from({ length: rounds }, (_, at) => at)
  const last = rounds - 1
  const spread = Array.from({ length: rows }, (_, at) => Math.round((at * last) / (rows - 1)))
  return [...new Set(spread)]
}

/** Draws a bar in eighths of a character; any share above zero has at least one. */
function barOf(share: number, room: number): string {
  const eighths = Math.max(share > 0 ? 1 : 0, Math.round(share * room * 8))
  return '█'.repeat(Math.floor(eighths / 8)) + (EIGHTHS[eighths % 8] ?? '')
}
