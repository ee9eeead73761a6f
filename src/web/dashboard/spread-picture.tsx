// Shows how an event reached all members: a column for each hop, and a line to each member from the
// one that sent it the event first. A table has the same for phones, and for readers who cannot see
// the picture.

import { spanText } from '../case/case-summary.ts'
import { counted } from '../plurals.ts'
import { shortName } from '../short-name.ts'
import type { Coverage } from './api.ts'
import { namesText } from './member-names.tsx'

type Receipt = Coverage['heard'][number]

const WIDTH = 880
const ROW = 28
const TOP = 26
const NAME_LETTERS = 12
/** A column names at most so many members, and counts the others. */
const NAMED_MAX = 14
/** Approximate width of a letter. */
const LETTER = 7.8

export function sentenceOf({ heard, missing, silent }: Coverage): string {
  const quiet = silent.length === 0 ? '' : ` No answer: ${namesText(silent)}.`
  if (heard.length === 0) return `no member that answered remembers it.${quiet}`
  const all = heard.length + missing.length + silent.length
  const first = Math.min(...heard.map(({ atMs }) => atMs))
  const last = Math.max(...heard.map(({ atMs }) => atMs))
  const spread = `${heard.length} of ${all} heard in ${spanText(last - first)}, over ${hopsText(heard)}.`
  const late = missing.length === 0 ? '' : ` Not yet: ${namesText(missing)}.`
  return spread + late + quiet
}

function hopsText(heard: readonly Receipt[]): string {
  const known = heard.flatMap(({ hops }) => hops ?? [])
  const most = Math.max(0, ...known)
  if (known.length === heard.length) return counted(most, 'hop')
  return most === 0 ? 'an unknown number of hops' : `at least ${counted(most, 'hop')}`
}

export function Spread({ report }: { readonly report: Coverage }) {
  if (matchMedia('(max-width: 760px)').matches) return <SpreadTable report={report} />
  return (
    <>
      <SpreadPicture report={report} />
      <details>
        <summary>As a table</summary>
        <SpreadTable report={report} />
      </details>
    </>
  )
}

const ROWS_MAX = 200

function SpreadTable({ report: { heard } }: { readonly report: Coverage }) {
  const rows = heard.toSorted((one, other) => one.atMs - other.atMs)
  const startMs = rows[0]?.atMs ?? 0
  return (
    <table class="receipts hops">
      <thead>
        <tr>
          <th>member</th>
          <th>told by</th>
          <th>hops</th>
          <th>after</th>
        </tr>
      </thead>
      <tbody>
        {rows.slice(0, ROWS_MAX).map(({ name, from, hops, atMs }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{from === '' ? '–' : from}</td>
            <td>{hops ?? 'unknown'}</td>
            <td>{spanText(atMs - startMs)}</td>
          </tr>
        ))}
        {rows.length > ROWS_MAX && (
          <tr>
            <td colSpan={4}>and {rows.length - ROWS_MAX} more</td>
          </tr>
        )}
      </tbody>
    </table>
  )
}

function SpreadPicture({ report: { heard } }: { readonly report: Coverage }) {
  // Members with unknown hops have the last column.
  const counts = [...new Set(heard.map(({ hops }) => hops))].sort(
    (one, other) => (one ?? Infinity) - (other ?? Infinity),
  )
  const columns = counts.map((count) => heard.filter(({ hops }) => hops === count))
  const step = WIDTH / Math.max(2, columns.length)
  const startMs = Math.min(...heard.map(({ atMs }) => atMs))
  const boxByName = new Map<string, NameBox>()
  columns.forEach((column, at) => {
    column.slice(0, NAMED_MAX).forEach(({ name, atMs, hops }, row) => {
      const letters =
        shortName(name, NAME_LETTERS).length +
        (hops === 0 ? 0 : 1 + spanText(atMs - startMs).length)
      const left = at * step
      boxByName.set(name, { left, right: left + 28 + letters * LETTER, y: TOP + row * ROW })
    })
  })
  const rows = Math.min(NAMED_MAX + 1, Math.max(...columns.map((column) => column.length)))
  return (
    <svg
      class="line spread"
      viewBox={`0 0 ${WIDTH} ${TOP + rows * ROW}`}
      role="img"
      aria-label="Who told whom, hop by hop"
    >
      {heard.map(({ name, from }) => (
        <Told key={name} from={boxByName.get(from)} to={boxByName.get(name)} />
      ))}
      {columns.map((column, at) => (
        <g key={at}>
          <text class="faint" x={at * step} y={12}>
            {titleOf(counts[at] ?? null, column.length)}
          </text>
          {column.slice(0, NAMED_MAX).map((one, row) => (
            <g key={one.name}>
              <rect
                class={one.hops === 0 ? 'source' : 'knows'}
                x={at * step}
                y={TOP + row * ROW}
                width={14}
                height={14}
              />
              <text x={at * step + 20} y={TOP + row * ROW + 12}>
                {shortName(one.name, NAME_LETTERS)}
                <title>{one.name}</title>{' '}
                <tspan class="faint">{one.hops === 0 ? '' : spanText(one.atMs - startMs)}</tspan>
              </text>
            </g>
          ))}
          {column.length > NAMED_MAX && (
            <text x={at * step} y={TOP + NAMED_MAX * ROW + 12}>
              and {column.length - NAMED_MAX} more
            </text>
          )}
        </g>
      ))}
    </svg>
  )
}

function titleOf(hops: number | null, members: number): string {
  if (hops === 0) return 'origin'
  return `${hops === null ? 'hops unknown' : counted(hops, 'hop')}: ${members}`
}

/** Where a member stands: the edges of its square and text, and the top of its row. */
interface NameBox {
  readonly left: number
  readonly right: number
  readonly y: number
}

function Told({
  from,
  to,
}: {
  readonly from: NameBox | undefined
  readonly to: NameBox | undefined
}) {
  // Within the column of unknown hops, a line would cross the names.
  if (from === undefined || to === undefined || from.left >= to.left) return null
  return <line class="told" x1={from.right} y1={from.y + 7} x2={to.left - 4} y2={to.y + 7} />
}
