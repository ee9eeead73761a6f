// The page Requests and jobs: the history of scheduled jobs, rates over time, the slowest receiver, and the
// jobs, singletons, locks, requests and topics of all members.

import {
  gapsOf,
  jobsOf,
  locksOf,
  requestsOf,
  singletonsOf,
  slowMembersOf,
  topicsOf,
} from '../../agent/activity/summary.ts'
import type { Survey } from '../../agent/http/activity-shapes.ts'
import type { Finding } from '../../agent/http/shapes.ts'
import { sizeText } from '../../agent/size-text.ts'
import { SLOW_FIX, SLOWED_CALLS } from '../../host/base/slow-texts.ts'
import { listText, spanText } from '../case/case-summary.ts'
import { type ActivityJson, Findings, useActivity } from '../findings/findings.tsx'
import { isCoverage, isFault, subjectOf } from '../findings/subjects.ts'
import { counted } from '../plurals.ts'
import { type Heard, silentText } from './heard.ts'
import { Locks, Singletons } from './locks.tsx'
import { RateCharts } from './rate-charts.tsx'
import { failingHeadline, Schedules } from './schedules.tsx'
import { cellText, Table } from './table.tsx'

const EVERY_MS = 3000
const SLOW_MS = 250

export function Activity() {
  const { answer, problem } = useActivity(EVERY_MS)
  return (
    <section class="state activity">
      {problem.value !== '' && <p role="alert">{problem.value}</p>}
      {answer.value === undefined ? (
        <h1>{problem.value === '' ? 'Asking the members …' : 'Requests and jobs'}</h1>
      ) : (
        <Reports survey={answer.value} />
      )}
    </section>
  )
}

function Reports({ survey }: { readonly survey: ActivityJson }) {
  const queues = survey.members
    .flatMap(({ member, queues }) => queues.map((queue) => ({ member, ...queue })))
    .sort((a, b) => b.waitMs - a.waitMs)
  return (
    <>
      <News survey={survey} slowest={queues[0]} />
      <p class="faint">
        Reports of {counted(survey.members.length, 'member')}. Counts begin at the start of each
        process.
      </p>
      {gapsOf(survey).map(({ names, reason }) => (
        <p key={reason}>
          {cellText(names)}: {reason}.
        </p>
      ))}
      <Schedules survey={survey} />
      <h2>Rates</h2>
      <RateCharts survey={survey} />
      <Jobs heard={survey.heard} />
      <Singletons heard={survey.heard} />
      <Locks heard={survey.heard} />
      <Table
        title="Requests"
        columns={['request', 'ended', 'errors', 'mean time']}
        rows={requestsOf(survey).map(({ name, count, errors, totalMs }) => [
          name,
          count,
          errors,
          `${(totalMs / (count || 1)).toFixed(1)} ms`,
        ])}
      />
      <Table
        title="Topics"
        columns={[
          'topic',
          'subscribers',
          'published',
          'received',
          'errors',
          'invalid',
          'listener errors',
        ]}
        rows={topicsOf(survey).map((row) => [
          row.name,
          cellText(row.subscribers),
          row.published,
          row.received,
          row.errors,
          row.invalid,
          row.listenerErrors,
        ])}
        hasMore={survey.members.some((one) => one.moreSubscriptions)}
        isStacked
      />
      <Table
        title="Waiting messages"
        columns={['receiver', 'sender', 'longest wait', 'messages', 'size']}
        rows={queues.map((row) => [
          row.to,
          row.member,
          spanText(row.waitMs),
          row.messages,
          sizeText(row.bytes),
        ])}
      />
    </>
  )
}

type Queue = Survey['members'][number]['queues'][number]

function News({
  survey,
  slowest,
}: {
  readonly survey: ActivityJson
  readonly slowest: Queue | undefined
}) {
  const { findings = [] } = survey
  // Scheduled jobs and slow members have texts of their own on this page.
  const shown = [failingHeadline(survey) && 'schedule', 'slow']
  const faults = findings.filter(
    (one) => isFault(one) && subjectOf(one) && !shown.includes(one.check),
  )
  const unchecked = findings.filter((one) => isCoverage(one) && one.severity !== 'ok')
  const headlines = [failingHeadline(survey), linkHeadline(survey, slowest)]
  const [
    headline = faultsHeadline(faults) ?? calmHeadline(survey, unchecked.length === 0),
    problem,
  ] = headlines.filter((one) => one !== undefined)
  return (
    <>
      <h1>{headline}</h1>
      {problem !== undefined && <p>{problem}</p>}
      <SlowMembers survey={survey} />
      <Findings list={[...faults, ...unchecked]} />
    </>
  )
}

function SlowMembers({ survey }: { readonly survey: Survey }) {
  const slow = slowMembersOf(survey).map(
    ({ name, blockMs }) => `${name} (about ${spanText(blockMs)})`,
  )
  if (slow.length === 0) return null
  return (
    <p>
      The event loop blocks again and again on {cellText(slow)}. A slow member delays {SLOWED_CALLS}
      . Next: {SLOW_FIX}.
    </p>
  )
}

/** Running singletons have a table of their own. */
function otherJobsOf(survey: Survey) {
  return jobsOf(survey).filter(({ running }) => !running.some(({ kind }) => kind === 'singleton'))
}

function Jobs({ heard }: { readonly heard: Heard }) {
  return (
    <Table
      title="Jobs"
      columns={['job', 'member', 'running', 'ended', 'errors']}
      rows={otherJobsOf(heard).map(({ name, member, running, count, errors }) => {
        const runs = running.map(({ key, forMs }) => `${key} for ${spanText(forMs)}`)
        return [name, silentText(heard, member) ?? member, cellText(runs), count, errors]
      })}
      hasMore={heard.members.some((one) => one.moreRunning)}
    />
  )
}

function faultsHeadline(faults: readonly Finding[]): string | undefined {
  const subjects = new Set(faults.flatMap((one) => subjectOf(one) ?? []))
  return subjects.size === 0 ? undefined : `There are findings about ${listText([...subjects])}.`
}

/** Counts what the page lists. It denies faults only if all members were checked. */
function calmHeadline(survey: ActivityJson, isChecked: boolean): string {
  const scheduled = survey.schedules.length
  const counts = Object.entries({
    'scheduled job': scheduled,
    // The table of jobs has the scheduled ones too, under other names.
    job: scheduled > 0 ? 0 : new Set(otherJobsOf(survey.heard).map(({ name }) => name)).size,
    singleton: singletonsOf(survey.heard).length,
    lock: locksOf(survey.heard).length,
    'request name': requestsOf(survey).length,
    topic: topicsOf(survey).length,
  }).flatMap(([noun, count]) => (count > 0 ? counted(count, noun) : []))
  if (counts.length === 0) return 'No jobs, locks, requests or topics are reported.'
  return `${listText(counts)}${isChecked ? ', with no recent fault' : '; not all members were checked'}.`
}

function linkHeadline(survey: Survey, slowest: Queue | undefined) {
  const failed = survey.members.find(({ unreachable }) => unreachable.length > 0)
  if (failed !== undefined)
    return `${failed.member} could not reach ${cellText(failed.unreachable)} over TCP.`
  const slow = slowMembersOf(survey).map(({ name }) => name)
  if (slow.length > 0) return `${cellText(slow)} ${slow.length > 1 ? 'are' : 'is'} slow.`
  if (slowest === undefined || slowest.waitMs < SLOW_MS) return undefined
  return `${slowest.to} is the slowest receiver: a message has waited ${spanText(slowest.waitMs)}.`
}
