// Judges the record of a soak, also one that is still being written. A kill excuses the calls that were
// on their way to that process, the warnings about it, and a repeat of its job. A stall of a process excuses
// only the warnings that report it, since a check must not judge the speed of the machine.
// A process that leaves may report that it skips a tick; another must then run that job.

import { median } from '../../bench/support/lines.ts'
import { type Entry, entriesOf, LASTING } from './record.ts'

export interface Verdict {
  readonly figures: readonly string[]
  readonly problems: readonly string[]
}
type Judge = (record: readonly Entry[]) => Verdict

/** Gaps are collected for 30 s. */
const WARNINGS_WITHIN_MS = 35_000
/** These do not name the killed member. */
const WARNING_OF_A_KILL = /^gap .*"topics"|cut off on another member, and runs again/
/** Each with the shortest stall that makes it true. */
const WARNINGS_OF_STALLS = [
  ['blocks again and again', 30],
  ['this process was paused', 500],
  ['is SUSPECT', 500],
] as const
const SKIP_OF_A_LEAVE = /a scheduled job did not run here.*this node is leaving/
const FAILURES_AFTER_KILL_MS = 5000
const FAILURE_OF_A_KILL = /HEARSAY_NOT_TAKEN (gone|restarted|unreachable)/
/** A job or singleton that waits longer is lost. */
const TAKE_OVER_MS = 60_000
/** Members hold events for an hour, so the heap grows for the first half of this time. */
const MEMORY_FROM_MINUTES = 120
/** From the third quarter of a run to the last. */
const GROWTH_MAX = { dataBytes: 1e6, externalBytes: 1e6, descriptors: 4 }

export const judge: Judge = (record) => {
  const verdicts = [starts, calls, holders, jobs, warnings, growth].map((one) => one(record))
  return {
    figures: verdicts.flatMap(({ figures }) => figures),
    problems: verdicts.flatMap(({ problems }) => problems),
  }
}

const at = ({ atMs, of }: Entry, text: string) =>
  `${new Date(atMs).toISOString().slice(11, 23)} ${of}: ${text}`
const lastMsOf = (record: readonly Entry[]) => record.at(-1)?.atMs ?? 0
const isOver = (record: readonly Entry[]) => record.at(-1)?.kind === 'over'

const starts: Judge = (record) => {
  const processesOf = (kind: Entry['kind']) => new Set(entriesOf(record, kind).map(({ of }) => of))
  const [ready, stopped, killed] = [processesOf('ready'), processesOf('stop'), processesOf('kill')]
  const bad = entriesOf(record, 'exit').filter(
    ({ of, status }) => !killed.has(of) && !(stopped.has(of) && status === 0),
  )
  return {
    figures: [
      `starts: ${ready.size} of ${processesOf('spawn').size} got ready; ${stopped.size} stopped, ${killed.size} killed`,
    ],
    problems: bad.map((exit) =>
      at(exit, `the ${ready.has(exit.of) ? 'process' : 'start'} ends with ${exit.status}`),
    ),
  }
}

const calls: Judge = (record) => {
  const made = entriesOf(record, 'calls').reduce((sum, { count }) => sum + count, 0)
  const [kills, failures] = [entriesOf(record, 'kill'), entriesOf(record, 'failure')]
  const bad = failures.filter(
    ({ sinceMs, atMs, text }) =>
      !FAILURE_OF_A_KILL.test(text) ||
      !kills.some((kill) => kill.atMs <= atMs && sinceMs <= kill.atMs + FAILURES_AFTER_KILL_MS),
  )
  const problems = [...bad, ...entriesOf(record, 'wrong')].map((one) => at(one, one.text))
  if (made === 0 && isOver(record)) problems.push('no call was made')
  const excused = failures.length - bad.length
  return {
    figures: [`calls: ${made}; ${failures.length} failed, ${excused} of them by a kill`],
    problems,
  }
}

const holders: Judge = (record) => {
  const holderByKey = new Map<string, string>()
  const ended = new Set<string>()
  const problems: string[] = []
  let polledMs = record[0]?.atMs ?? 0
  const isHeld = (key: string) => holderByKey.has(key) && !ended.has(holderByKey.get(key) ?? '')
  for (const entry of record) {
    const isLost = !isHeld('poller') && entry.atMs - polledMs > TAKE_OVER_MS
    if (isLost) problems.push(at(entry, `no process has run the singleton for ${TAKE_OVER_MS} ms`))
    if (isLost || isHeld('poller')) polledMs = entry.atMs
    if (entry.kind === 'kill' || entry.kind === 'exit') ended.add(entry.of)
    if (entry.kind === 'end' && holderByKey.get(entry.key) === entry.of)
      holderByKey.delete(entry.key)
    if (entry.kind !== 'begin') continue
    if (isHeld(entry.key))
      problems.push(at(entry, `${holderByKey.get(entry.key)} also holds ${entry.key}`))
    holderByKey.set(entry.key, entry.of)
  }
  const count = (key: string) => entriesOf(record, 'begin').filter((one) => one.key === key).length
  return {
    figures: [`holders: ${count('token')} of one lock, ${count('poller')} of one singleton`],
    problems,
  }
}

const jobs: Judge = (record) => {
  const killMsOf = new Map(entriesOf(record, 'kill').map(({ of, atMs }) => [of, atMs]))
  const dueByKey = new Map(entriesOf(record, 'due').map((due) => [due.key, due]))
  const finished = new Set(entriesOf(record, 'end').map(({ key }) => key))
  const runnerByKey = new Map<string, string>()
  const problems: string[] = []
  let repeats = 0
  for (const run of entriesOf(record, 'begin').filter(({ key }) => dueByKey.has(key))) {
    const before = runnerByKey.get(run.key)
    runnerByKey.set(run.key, run.of)
    if (before === undefined) continue
    if ((killMsOf.get(before) ?? Number.POSITIVE_INFINITY) <= run.atMs) repeats++
    else problems.push(at(run, `${before} has already run ${run.key}`))
  }
  const open = [...dueByKey.values()].filter(({ key }) => !finished.has(key))
  const lost = open.filter(({ atMs }) => isOver(record) || lastMsOf(record) - atMs > TAKE_OVER_MS)
  return {
    figures: [
      `jobs: ${dueByKey.size - open.length} of ${dueByKey.size} finished; ${repeats} repeated after a kill`,
    ],
    problems: [...problems, ...lost.map((due) => at(due, `${due.key} never finishes`))],
  }
}

const warnings: Judge = (record) => {
  const [kills, stalls] = [entriesOf(record, 'kill'), entriesOf(record, 'stall')]
  const all = entriesOf(record, 'warning')
  const names = (text: string, { of }: Entry) => text.includes(`"${of.split('/')[0]}"`)
  const notOfKills = all.filter(
    ({ atMs, text }) =>
      !kills
        .filter((kill) => kill.atMs <= atMs && atMs <= kill.atMs + WARNINGS_WITHIN_MS)
        .some((kill) => names(text, kill) || WARNING_OF_A_KILL.test(text)),
  )
  const bad = notOfKills.filter(({ atMs, of, text }) => {
    if (SKIP_OF_A_LEAVE.test(text))
      return !entriesOf(record, 'stop').some((stop) => stop.of === of && stop.atMs <= atMs)
    const [, leastMs] = WARNINGS_OF_STALLS.find(([words]) => text.includes(words)) ?? []
    if (leastMs === undefined) return true
    return !stalls
      .filter((stall) => stall.ms >= leastMs && Math.abs(stall.atMs - atMs) <= WARNINGS_WITHIN_MS)
      .some((stall) => (text.includes('"member"') ? names(text, stall) : stall.of === of))
  })
  const [ofKills, ofStalls] = [all.length - notOfKills.length, notOfKills.length - bad.length]
  return {
    figures: [
      `warnings and gaps: ${all.length}; ${ofKills} of kills, ${ofStalls} of measured stalls or leaves`,
    ],
    problems: bad.map((warning) => at(warning, warning.text)),
  }
}

const growth: Judge = (record) => {
  // V8 still compiles after hours. That code is in the heap too, but is no leak.
  const samples = entriesOf(record, 'sample')
    .filter(({ of }) => of === LASTING)
    .map((sample) => ({ ...sample, dataBytes: sample.heapBytes - sample.codeBytes }))
  if (samples.length < 4)
    return { figures: [], problems: isOver(record) ? ['too few samples; run for longer'] : [] }
  const minutes = (lastMsOf(record) - (record[0]?.atMs ?? 0)) / 60_000
  const size = samples.length / 4
  const quarters = [0, 1, 2, 3].map((one) => samples.slice(one * size, (one + 1) * size))
  const figures: string[] = []
  const problems: string[] = []
  for (const name of ['dataBytes', 'externalBytes', 'descriptors'] as const) {
    const medians = quarters.map((quarter) => Math.round(median(quarter.map((one) => one[name]))))
    const grown = (medians[3] ?? 0) - (medians[2] ?? 0)
    const isJudged = name === 'descriptors' || minutes >= MEMORY_FROM_MINUTES
    const remark = isJudged ? '' : ` (not judged before ${MEMORY_FROM_MINUTES} minutes)`
    figures.push(`${name}, median of each quarter: ${medians.join(', ')}${remark}`)
    if (isJudged && grown > GROWTH_MAX[name])
      problems.push(
        `${name} grows by ${grown} in the last quarter; the limit is ${GROWTH_MAX[name]}`,
      )
  }
  return { figures, problems }
}
