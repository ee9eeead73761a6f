// Shows findings in the words of `doctor`: as a list, and as the page All checks.

import type { Survey } from '../../agent/http/activity-shapes.ts'
import type { Finding } from '../../agent/http/shapes.ts'
import { type Heard, withLastHeard } from '../activity/heard.ts'
import { get } from '../dashboard/api.ts'
import { nowMs } from '../dashboard/cluster.ts'
import { useLatest } from '../dashboard/use-latest.ts'
import { manualLink } from './manual-link.ts'
import { linkOf } from './subjects.ts'

export interface ActivityJson extends Survey {
  readonly findings?: readonly Finding[]
  /** The same with the last reports of silent members, for the rows that can mark them. */
  readonly heard: Heard
}

const SIGNS = { error: '✕', warning: '▲', note: '●', ok: '✓' } as const
const ORDER = Object.keys(SIGNS)
/** The checks wait for name servers and for silent members. */
const CHECKS_MS = 30_000
const askChecks = (path: string) => get<{ readonly findings: readonly Finding[] }>(path, CHECKS_MS)

async function askActivity(path: string): Promise<ActivityJson> {
  const survey = await get<Survey>(path)
  return { ...survey, heard: withLastHeard(survey) }
}

/** The reports of all members, and the findings that follow from them. A hidden tab does not ask. */
export function useActivity(everyMs: number) {
  const path = document.hidden ? undefined : 'v1/activity'
  return useLatest(path, askActivity, () => Math.floor(nowMs.value / everyMs))
}

/** Each finding links to the page with its details, unless that is the present one, and to its page of the manual. */
export function Findings({ list }: { readonly list: readonly Finding[] }) {
  if (list.length === 0) return null
  return (
    <ul class="findings">
      {list.map((finding, at) => {
        const { severity, check, message, fix, page } = finding
        const { href, title } = linkOf(finding)
        return (
          <li key={`${check} ${at}`} class={severity}>
            <b>
              {SIGNS[severity]} {severity} <code>{check}</code>
            </b>
            <div>
              {message} {severity !== 'ok' && href !== location.hash && <a href={href}>{title}</a>}
              {fix !== '' && <p class="faint">Next: {withCode(fix)}.</p>}
              {page !== undefined && (
                <p class="faint">
                  Manual: <a href={manualLink(page)}>{page}</a>
                </p>
              )}
            </div>
          </li>
        )
      })}
    </ul>
  )
}

/** Next steps mark code with backticks. Messages stay as they are, since they quote the names of users. */
function withCode(text: string) {
  const parts = text.split(/(?<=^|\s)`([^`]+)`/)
  return parts.map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))
}

/** These checks ping and join members, so they run once, and not for as long as the page is open. */
export function AllChecks() {
  const { answer, problem } = useLatest('v1/checks', askChecks, () => 0)
  const list = [...(answer.value?.findings ?? [])].sort(
    (one, other) => ORDER.indexOf(one.severity) - ORDER.indexOf(other.severity),
  )
  return (
    <section>
      <h1>All checks</h1>
      <p class="faint">
        The findings of <code>hearsay doctor</code>, without those about the operating system.
        Reload the page to check again.
      </p>
      {problem.value !== '' && (
        <p class="bad" role="alert">
          Not checked: {problem.value}.
        </p>
      )}
      {answer.value === undefined && problem.value === '' && <p>Checking the cluster …</p>}
      <Findings list={list} />
    </section>
  )
}
