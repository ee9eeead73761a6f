// A titled table of the reports of members, in parts.

import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChild, ComponentChildren } from 'preact'
import { listText } from '../case/case-summary.ts'
import { PART, Pager } from '../state/pager.tsx'
import { numberText } from '../state/summary.ts'

const NAMES_MAX = 5

interface TableProps {
  readonly title: string
  readonly columns: readonly string[]
  readonly rows: readonly (readonly ComponentChild[])[]
  readonly hasMore?: boolean | undefined
  /** A narrow screen shows each cell on its own line. */
  readonly isStacked?: boolean
  /** The first shown row, if a search resets it. */
  readonly offset?: Signal<number>
  /** The text in place of an empty table. */
  readonly none?: string | undefined
  /** Stands between the title and the table. */
  readonly children?: ComponentChildren
}

export function Table(props: TableProps) {
  const {
    title,
    columns,
    rows,
    hasMore = false,
    isStacked = false,
    none = 'There are none.',
  } = props
  const ownOffset = useSignal(0)
  const { offset = ownOffset } = props
  // The list may have become shorter than the part that was shown.
  if (offset.peek() >= rows.length) offset.value = 0
  const shown = rows.slice(offset.value, offset.value + PART)
  return (
    <>
      <h2>{title}</h2>
      {props.children}
      {rows.length === 0 ? (
        <p class="faint">{none}</p>
      ) : (
        <table class={isStacked ? 'receipts held stacked' : 'receipts held'}>
          <thead>
            <tr>
              {columns.map((column) => (
                <th key={column}>{column}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((row, line) => (
              <tr key={line}>
                {row.map((cell, at) => (
                  <td key={columns[at]} data-column={columns[at]}>
                    {typeof cell === 'number' ? numberText(cell) : cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Pager
        offset={offset}
        shown={shown.length}
        more={rows.length - offset.value - shown.length}
      />
      {hasMore && <p class="faint">There are more than this page shows.</p>}
    </>
  )
}

/** A few names for one cell, or a dash. */
export function cellText(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? [`${names.length - NAMES_MAX} more`] : []
  return listText([...names.slice(0, NAMES_MAX), ...more]) || '–'
}
