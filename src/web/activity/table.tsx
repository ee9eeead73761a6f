// A titled table of the reports of members.

import type { ComponentChild } from 'preact'
import { numberText } from '../state/summary.ts'

const ROWS_MAX = 50

interface TableProps {
  readonly title: string
  readonly columns: readonly string[]
  readonly rows: readonly (readonly ComponentChild[])[]
  readonly hasMore?: boolean | undefined
  /** A narrow screen shows each cell on its own line. */
  readonly isStacked?: boolean
}

export function Table({ title, columns, rows, hasMore = false, isStacked = false }: TableProps) {
  return (
    <>
      <h2>{title}</h2>
      {rows.length === 0 ? (
        <p class="faint">There are none.</p>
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
            {rows.slice(0, ROWS_MAX).map((row, line) => (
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
      {(hasMore || rows.length > ROWS_MAX) && (
        <p class="faint">There are more than this page shows.</p>
      )}
    </>
  )
}
