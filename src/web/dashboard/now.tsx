// The page Members: one sentence, the faults, three figures, voters and singletons, and the members at a glance.
// Those that have left are folded.

import { useComputed } from '@preact/signals'
import { singletonsOf, votersOf } from '../../agent/activity/summary.ts'
import { type Heard, silentText } from '../activity/heard.ts'
import { Voters } from '../activity/voters.tsx'
import { NextStep } from '../case/case-card.tsx'
import { agoText, summarizeCase } from '../case/case-summary.ts'
import { type ActivityJson, Findings, useActivity } from '../findings/findings.tsx'
import { isCoverage, isFault } from '../findings/subjects.ts'
import { counted } from '../plurals.ts'
import type { MemberJson } from './api.ts'
import { agreement, list, nowMs, own, present, readAtMs, seenBy, skewMs } from './cluster.ts'
import { Crowd } from './crowd.tsx'
import { caseLink } from './links.ts'
import { livingFirst, MemberNames, namesText, STATUS } from './member-names.tsx'
import { calmText, type Known, troublesOf } from './summary.ts'
import type { Latest } from './use-latest.ts'
import { useWhy } from './use-why.ts'

const TILES_MAX = 60
const TROUBLES_SHOWN = 5
const FINDINGS_MS = 10_000

export function Now() {
  // Until the first answer the header alone says what happens; zeros would be invented.
  if (readAtMs.value === undefined) return null
  return (
    <section>
      <Reported />
      {present.value.length > TILES_MAX && <Crowd />}
      <Left />
    </section>
  )
}

/** All that follows the clock and the reports. A component of its own, so that these redraw no squares. */
function Reported() {
  const activity = useActivity(FINDINGS_MS)
  const heard = activity.problem.value === '' ? activity.answer.value?.heard : undefined
  return (
    <>
      <News {...activity} />
      <Figures />
      {heard !== undefined && <Roles heard={heard} />}
      {present.value.length <= TILES_MAX && <Tiles heard={heard} />}
    </>
  )
}

/** Shows problems and their ages. */
function News({ answer, problem }: Latest<ActivityJson>) {
  const known = useComputed<Known>(() => ({
    list: present.value,
    seenBy: seenBy.value,
    agreement: agreement.value,
    nowMs: nowMs.value + skewMs.value,
  }))
  const troubles = troublesOf(known.value)
  const findings = answer.value?.findings ?? []
  const faults = findings.filter(isFault)
  const coverage = findings.find(
    (one) => isCoverage(one) && (one.severity !== 'ok' || faults.length === 0),
  )
  const remark = problem.value ? `faults cannot be read: ${problem.value}` : coverage?.message
  return (
    <>
      <Headline known={known.value} faults={faults.length} />
      {troubles.length > 1 && (
        <ul class="troubles">
          {troubles.slice(1, TROUBLES_SHOWN).map(({ text, about }) => (
            <li key={text}>
              {text} {about !== undefined && <a href={caseLink(about)}>Why?</a>}
            </li>
          ))}
          {troubles.length > TROUBLES_SHOWN && <li>and {troubles.length - TROUBLES_SHOWN} more</li>}
        </ul>
      )}
      <Findings list={faults} />
      <p class="faint">
        {remark !== undefined && `${remark.charAt(0).toUpperCase()}${remark.slice(1)}. `}
        <a href="#doctor">Run all checks</a>
      </p>
    </>
  )
}

function Headline({ known, faults }: { readonly known: Known; readonly faults: number }) {
  const [worst] = troublesOf(known)
  if (worst === undefined) {
    return (
      <>
        <h1>{faults === 0 ? calmText(known) : faultsText(faults)}</h1>
        {faults > 0 && <p>{calmText(known)}</p>}
        <Invitation />
      </>
    )
  }
  return worst.about === undefined ? <h1>{worst.text}</h1> : <Worst {...worst} name={worst.about} />
}

/** Does not say "fault", since a team may intend a skipped or retired job. */
const faultsText = (count: number) => `The members report ${counted(count, 'finding')}.`

/** Shows the most urgent problem of a member: what happened, as far as is known, and what to do. */
function Worst({ text, name }: { readonly text: string; readonly name: string }) {
  const { answer } = useWhy(name)
  const why = answer.value
  const isKnown = why?.member.name === name && why.member.status !== 'alive'
  const summary = isKnown ? summarizeCase(why) : undefined
  return (
    <>
      <h1>
        {summary?.headline ?? text} <a href={caseLink(name)}>Why?</a>
      </h1>
      {summary !== undefined && <NextStep text={firstStep(summary.next)} name={name} />}
    </>
  )
}

/** Keeps the first step. The case also has a second one, for when the first does not help. */
function firstStep(next: string): string {
  return next.replace(/ Only if .*$/, '')
}

/** Shows how to start a second member, if there is only one. */
function Invitation() {
  const [first, ...others] = present.value
  if (first === undefined || others.length > 0) return null
  return (
    <p>
      Start another, with the label and the key of this one:{' '}
      <code>hearsay agent --join {first.address} --label LABEL</code>
    </p>
  )
}

function Figures() {
  const alive = list.value.filter(({ status }) => status === 'alive').length
  const groups = agreement.value?.groups ?? []
  const answered = groups.reduce((sum, group) => sum + group.members.length, 0)
  const agreeing = Math.max(0, ...groups.map((group) => group.members.length))
  const score = own.value?.healthScore
  return (
    <dl class="figures">
      <div>
        <dt>members alive</dt>
        <dd>
          {alive} of {present.value.length}
        </dd>
      </div>
      <div>
        <dt>agree on who is alive</dt>
        <dd>{answered === 0 ? '…' : `${agreeing} of ${answered}`}</dd>
      </div>
      <div>
        <dt>health of {seenBy}</dt>
        <dd>{score === undefined ? '…' : score === 0 ? 'good' : `poor (${score})`}</dd>
      </div>
    </dl>
  )
}

function Roles({ heard }: { readonly heard: Heard }) {
  // The list of members is newer than the reports.
  const statusOf = (member: string) => list.value.find(({ name }) => name === member)?.status
  const singletons = singletonsOf(heard).flatMap(({ name, member }) => {
    const status = statusOf(member)
    if (status === undefined || status === 'left') return []
    return `${name} on ${silentText(heard, member) ?? (status === 'alive' ? member : `${member} (${status})`)}`
  })
  return (
    <>
      <Voters survey={heard} />
      {singletons.length > 0 && <p class="roles">Singletons: {namesText(singletons)}.</p>}
    </>
  )
}

function Tiles({ heard }: { readonly heard: Heard | undefined }) {
  const at = nowMs.value + skewMs.value
  const voters = heard === undefined ? [] : votersOf(heard, seenBy.value)
  return (
    <ul class="tiles">
      {livingFirst(present.value).map((member) => (
        <li key={member.name} class={`tile ${member.status}`}>
          <a href={caseLink(member.name)} title={member.name}>
            {member.name}
          </a>
          <span>
            {STATUS[member.status]}
            {voters.includes(member.name) && ', voter'}
          </span>
          <span class="faint">
            {member.status === 'failed' ? agoText(at - Date.parse(member.since)) : pingText(member)}
          </span>
        </li>
      ))}
    </ul>
  )
}

/** The latest first. */
function Left() {
  const left = list.value
    .filter(({ status }) => status === 'left')
    .sort((one, other) => Date.parse(other.since) - Date.parse(one.since))
  if (left.length === 0) return null
  return (
    <details>
      <summary>{left.length === 1 ? '1 member has' : `${left.length} members have`} left</summary>
      <MemberNames members={left} />
    </details>
  )
}

function pingText({ self, rttMs, status }: MemberJson): string {
  if (self) return 'this member'
  return rttMs === null || status !== 'alive' ? '\u00a0' : `ping ${rttMs.toFixed(1)} ms`
}
