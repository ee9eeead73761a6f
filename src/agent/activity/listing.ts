// Runs a command that lists something of all members, and names the members that the list lacks.

import type { CommandContext } from '../command.ts'
import { type Exit, exits } from '../contract.ts'
import type { Survey } from '../http/activity-shapes.ts'
import { memberWait } from '../member-wait.ts'
import type { Table } from '../terminal/table.ts'
import { visibleList } from '../terminal/text.ts'
import { gapsOf } from './summary.ts'

const ASK_MS = 1500

type Cells = readonly (string | number)[]

/** Further fields of the answer, their rows in the same columns, and notes below the table. */
interface Extra {
  readonly body: object
  readonly rows: readonly Cells[]
  readonly notes: readonly string[]
  /** A table of its own, above the usual one. */
  readonly above?: Table | undefined
  /** A table in place of the usual one. */
  readonly instead?: Table
  /** Something was found that has no row. */
  readonly hasMore?: boolean
}

interface Listing<Row> {
  readonly kind: string
  readonly field: string
  readonly more: 'moreSubscriptions' | 'moreRunning'
  readonly rowsOf: (survey: Survey) => readonly Row[]
  readonly columns: readonly string[]
  readonly cellsOf: (row: Row) => Cells
  readonly extraOf?: (survey: Survey, rows: readonly Row[]) => Extra
}

export async function list<Row extends { readonly name: string }>(
  context: CommandContext,
  { kind, field, more, rowsOf, columns, cellsOf, extraOf }: Listing<Row>,
): Promise<Exit> {
  const { print } = context
  const [prefix = ''] = context.arguments
  const { query, timeoutMs } = memberWait(context, ASK_MS)
  const survey = await context.agent().ask('activity', { query: { prefix, ...query }, timeoutMs })
  const { silent, cannotSay, notAsked } = survey
  const truncated = survey.members.filter((one) => one[more]).map(({ member }) => member)
  const rows = rowsOf(survey)
  const extra = extraOf?.(survey, rows)
  print.answer({
    kind: `${kind}List`,
    body: { [field]: rows, ...extra?.body, silent, cannotSay, notAsked, truncated },
    items: { kind, rows },
    names: [...new Set(rows.map(({ name }) => name))],
    text: () => {
      const cells = [...rows.map(cellsOf), ...(extra?.rows ?? [])]
      if (extra?.above) print.figures(extra.above)
      if (extra?.above && cells.length > 0) print.line('')
      const table = extra?.instead ?? { columns, rows: cells.map((row) => row.map(String)) }
      if (table.rows.length > 0) print.table(table)
      else if (!extra?.hasMore) print.talk(`no ${extra?.instead ? 'scheduled ' : ''}${field} found`)
      for (const note of extra?.notes ?? []) print.talk(note)
    },
  })
  const gaps = gapsOf(survey)
  if (truncated.length > 0)
    gaps.push({ names: truncated, reason: `too many ${field} to list; give a prefix` })
  for (const { names, reason } of gaps) print.talk(`${visibleList(names)}: ${reason}`)
  return gaps.length > 0 ? exits.partly : exits.done
}
