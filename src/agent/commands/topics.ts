// `hearsay topics [PREFIX]`: lists topics with their subscribers, and the counts of all members together.

import { list } from '../activity/listing.ts'
import { topicsOf } from '../activity/summary.ts'
import type { RunCommand } from '../command.ts'
import { listed, plural, visible } from '../terminal/text.ts'

export const topics: RunCommand = (context) =>
  list(context, {
    kind: 'Topic',
    field: 'topics',
    more: 'moreSubscriptions',
    rowsOf: topicsOf,
    columns: ['TOPIC', 'PUBLISHED', 'RECEIVED', 'ERRORS', 'SUBSCRIBERS'],
    cellsOf: (row) => [row.name, row.published, row.received, row.errors, listed(row.subscribers)],
    extraOf: (_survey, rows) => ({ body: {}, rows: [], notes: notesOf(rows) }),
  })

/** The column ERRORS counts for publishers. These notes say what failed at the subscribers. */
function notesOf(rows: Readonly<ReturnType<typeof topicsOf>>): readonly string[] {
  return rows.flatMap(({ name, invalid, listenerErrors }) => {
    const parts = [
      ...(listenerErrors > 0 ? [`listeners threw ${plural(listenerErrors, 'time')}`] : []),
      ...(invalid > 0 ? [`a schema or codec refused ${plural(invalid, 'message')}`] : []),
    ]
    return parts.length > 0
      ? `${visible(name)}: ${listed(parts)}; the subscriber's log says why`
      : []
  })
}
