// The page Events: the latest events of applications, and how one of them reached all members.

import type { Survey } from '../../agent/http/activity-shapes.ts'
import { agoText } from '../case/case-summary.ts'
import { browserNowMs } from '../clock.ts'
import { type Coverage, coverage, get, sendTestRumor } from './api.ts'
import { changes, hasGap, mayWrite, nowMs, present, rumors, skewMs } from './cluster.ts'
import { rumorLink } from './links.ts'
import { namesText } from './member-names.tsx'
import { Spread, sentenceOf } from './spread-picture.tsx'
import { withToken } from './token.tsx'
import { useChange } from './use-change.tsx'
import { useLatest } from './use-latest.ts'

export function Rumors({ id }: { readonly id: string }) {
  const { run, status } = useChange()
  const send = async (): Promise<void> => {
    location.hash = rumorLink(await withToken(sendTestRumor))
  }
  return (
    <section>
      {id === '' ? <h1>How an event reaches all members</h1> : <Report key={id} id={id} />}
      <p>
        {mayWrite.value ? (
          <button type="button" onClick={() => run('sent', send)}>
            Send a test event
          </button>
        ) : (
          <>
            <code>hearsay trace</code> sends a test event, which no application receives. <br />
            For a button here, start an agent with <code>--ui-write</code>, or pass{' '}
            <code>write: true</code> to <code>serveAgent</code>.
          </>
        )}{' '}
        {status}
      </p>
      <h2>Events that applications have sent</h2>
      {hasGap.value && (
        <p class="faint">
          Some may be missing: the agent no longer had all events when this page connected again.
        </p>
      )}
      {rumors.value.length === 0 && (
        <p class="faint">None since this member started. Failures are on their own tab.</p>
      )}
      <ul class="troubles">
        {rumors.value.map(({ id: one, name, from, at }) => (
          <li key={one}>
            <a href={rumorLink(one)} aria-current={one === id ? 'page' : undefined}>
              {name}
            </a>{' '}
            <span class="faint">
              {from === '' ? 'sent here' : `told by ${from}`},{' '}
              {agoText(nowMs.value + skewMs.value - Date.parse(at))}
            </span>
          </li>
        ))}
      </ul>
    </section>
  )
}

function Report({ id }: { readonly id: string }) {
  const { answer, problem } = useLatest(id, askAbout, beatOf)
  // An id is a Lamport time, a dash and the name.
  const name = id.slice(id.indexOf('-') + 1)
  if (answer.value === undefined)
    return (
      <h1>
        {name}: {problem.value || 'asking all members …'}
      </h1>
    )
  const { report, later } = answer.value
  const failed = present.value.flatMap(({ name, status }) => (status === 'failed' ? name : []))
  return (
    <>
      <h1>
        {name}: {sentenceOf(report)}
      </h1>
      {later.length > 0 && (
        <p>Not counted: {namesText(later)} started or restarted after this event.</p>
      )}
      {failed.length > 0 && <p>Failed members are not asked: {namesText(failed)}.</p>}
      {report.heard.length === 0 ? (
        <p>Members keep an event for at most an hour, and lose it when they restart.</p>
      ) : (
        <>
          <Spread report={report} />
          <p class="faint">
            {report.heard.some(({ hops }) => hops === null)
              ? 'Hops are unknown behind a member that has gone or restarted.'
              : 'Hops are exact.'}{' '}
            Times come from the clocks of many machines.
          </p>
        </>
      )}
    </>
  )
}

interface Asked {
  readonly report: Coverage
  readonly later: readonly string[]
}

/** Asks every few seconds while a member may still answer or receive the event, and else when the living members change. */
function beatOf(asked: Asked | undefined): number {
  const { heard = [], missing = [], silent = [] } = asked?.report ?? {}
  const isOpen = silent.length > 0 || (heard.length > 0 && missing.length > 0)
  return isOpen ? changes.value : present.value.filter(({ status }) => status !== 'failed').length
}

/** Separates the members that lack an event from those whose process is younger than it. */
async function askAbout(id: string): Promise<Asked> {
  const report = await coverage(id)
  const [first] = report.heard
  if (first === undefined || report.missing.length === 0) return { report, later: [] }
  const ageMs = browserNowMs() + skewMs.value - first.atMs
  const { members } = await get<Survey>('v1/activity')
  const young = new Set(members.flatMap((one) => (one.uptimeMs < ageMs ? one.member : [])))
  const missing = report.missing.filter((name) => !young.has(name))
  return { report: { ...report, missing }, later: report.missing.filter((name) => young.has(name)) }
}
