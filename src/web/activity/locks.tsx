// Who decides and who holds, on the page Requests and jobs: the voters, the singletons, and the locks with their search.

import { useSignal } from '@preact/signals'
import { type LockRow, locksOf, singletonsOf } from '../../agent/activity/summary.ts'
import type { Survey } from '../../agent/http/activity-shapes.ts'
import { spanText } from '../case/case-summary.ts'
import { Prefix } from '../state/prefix.tsx'
import { useAnswer } from '../state/use-answer.ts'
import { type Heard, silentText } from './heard.ts'
import { cellText, Table } from './table.tsx'
import { Voters } from './voters.tsx'

/** A shorter list needs no search. */
const SEARCH_FROM = 10

const holderText = (heard: Heard, { member, forMs }: LockRow['holders'][number]): string =>
  silentText(heard, member) ?? `${member} for ${spanText(forMs)}`

export function Singletons({ heard }: { readonly heard: Heard }) {
  const rows = singletonsOf(heard).map((run) => [run.name, holderText(heard, run), run.errors])
  if (rows.length === 0) return null
  return <Table title="Singletons" columns={['singleton', 'runs on', 'errors']} rows={rows} />
}

export function Locks({ heard }: { readonly heard: Heard }) {
  const text = useSignal('')
  const offset = useSignal(0)
  const all = locksOf(heard)
  const isCut = heard.members.some((one) => one.moreLocks)
  const narrow = useNarrowSurvey(isCut ? text.value : '')
  const rowByName = new Map(
    [...all, ...(narrow ? locksOf(narrow) : [])].map((row) => [row.name, row]),
  )
  const found = [...rowByName.values()].filter(({ name }) => name.includes(text.value))
  const unknown = `unknown: no answer from ${cellText(heard.silent)}`
  return (
    <Table
      title="Locks"
      columns={['lock', 'holder', 'longest wait', 'waiting calls', 'timed out']}
      rows={found.map(({ name, holders, waiting, waitMs, timedOut }) => [
        name,
        holders.length === 0 && heard.silent.length > 0
          ? unknown
          : cellText(holders.map((holder) => holderText(heard, holder))),
        waiting > 0 ? spanText(waitMs) : '–',
        waiting,
        timedOut,
      ])}
      offset={offset}
      none={noneText(heard, text.value)}
    >
      <Voters survey={heard} />
      {(all.length >= SEARCH_FROM || text.value !== '') && (
        <Prefix label="Find a lock" prefix={text} offset={offset} />
      )}
      {isCut && (
        <p class="faint">
          Some members have more locks than they report. Enter the beginning of a name to find
          those.
        </p>
      )}
    </Table>
  )
}

/** A report has only the oldest locks of its member, so the others are asked for by their prefix. */
function useNarrowSurvey(prefix: string): Survey | undefined {
  const path = prefix === '' ? undefined : `v1/activity?${new URLSearchParams({ prefix })}`
  const { answer, problem } = useAnswer<Survey>(path)
  return path === undefined || problem.value !== '' ? undefined : answer.value
}

function noneText({ silent }: Survey, text: string): string | undefined {
  if (text !== '') return 'No reported lock has this in its name.'
  return silent.length === 0 ? undefined : 'The members that answered have none.'
}
