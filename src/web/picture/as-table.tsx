// Shows runs as a table, for readers who cannot use the pictures: how many living nodes know after
// each round. A run can have 10,000 rounds, so the rows exist only while the table is open.

import { useSignal } from '@preact/signals'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'

export interface AsTableProps {
  /** The run whose rounds are the rows. */
  readonly run: TracedRun
  /** A column for each, with the number of living nodes that know. */
  readonly columns: readonly { readonly title: string; readonly run: TracedRun }[]
}

export function AsTable({ run, columns }: AsTableProps) {
  const isOpen = useSignal(false)
  return (
    <details
      onToggle={({ currentTarget }) => {
        isOpen.value = currentTarget.open
      }}
    >
      <summary>As a table</summary>
      <table class="run-table">
        <thead>
          <tr>
            <th scope="col">Round</th>
            <th scope="col">Sends in a row</th>
            {columns.map(({ title }) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {Array.from(isOpen.value ? run.lists.roundEnds : [], (steps, round) => (
            <tr key={steps}>
              <td>{round}</td>
              <td>{steps}</td>
              {columns.map((column) => (
                <td key={column.title}>{column.run.livingAfter(steps).knowing}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  )
}
