// Judges the exits, warnings and jobs of all processes, by what they have printed.

export const REPORT_EVERY_S = 2
/** A report must be done if a process has served from its time until this much later. */
export const TAKE_OVER_MS = 10_000
/** The lines of two processes can be read out of order by this much. A migration takes a second. */
const READ_LATE_MS = 200

/** One process in a pod. */
export interface Run {
  readonly name: string
  readonly startMs: number
  readonly lines: { readonly atMs: number; readonly text: string }[]
  readyMs?: number
  ended?: { readonly signal: 'SIGTERM' | 'SIGKILL'; readonly atMs: number }
  status?: number | string
}

export function judge(runs: readonly Run[]) {
  const due = new Set(runs.flatMap(dueReports))
  const problems = [
    ...runs.flatMap(exitProblems),
    ...linesOf(runs, /unfinished work|starts alone/).map(({ run, text }) => `${run.name}: ${text}`),
    ...migrationProblems(runs),
    ...reportProblems(runs, due),
  ]
  const leaves = runs.filter(({ ended }) => ended?.signal === 'SIGTERM').length
  const longestMs = Math.max(...runs.map(({ startMs, readyMs = startMs }) => readyMs - startMs))
  const figures = `${runs.length} starts, the longest ${Math.round(longestMs / 1000)} s; ${leaves} leaves; ${due.size} reports due`
  return { problems, figures }
}

function linesOf(runs: readonly Run[], pattern: RegExp) {
  return runs
    .flatMap((run) => run.lines.map((line) => ({ run, ...line })))
    .filter(({ text }) => pattern.test(text))
    .sort((one, other) => one.atMs - other.atMs)
}

function exitProblems({ name, ended, status }: Run): string[] {
  if (status === undefined || ended?.signal === 'SIGKILL') return []
  if (ended === undefined) return [`${name} ended by itself, with ${status}`]
  return status === 0 ? [] : [`${name} ended with ${status} after SIGTERM`]
}

/** Each process migrates before it serves, and no two migrate at once. */
function migrationProblems(runs: readonly Run[]): string[] {
  const doneMs = (run: Run) => linesOf([run], /^migration is done/)[0]?.atMs
  const skipped = linesOf(runs, / serves port /)
    .filter(({ run, atMs }) => (doneMs(run) ?? Number.POSITIVE_INFINITY) > atMs)
    .map(({ run }) => `${run.name} served without its migration`)
  const begun = linesOf(runs, /^migration begins/)
  const overlaps = begun.flatMap(({ run, atMs }, index) => {
    const last = begun[index - 1]?.run
    if (last === undefined) return []
    const endMs = doneMs(last) ?? last.ended?.atMs ?? Number.POSITIVE_INFINITY
    return atMs + READ_LATE_MS < endMs ? `${run.name} migrated beside ${last.name}` : []
  })
  return [...skipped, ...overlaps]
}

function dueReports(run: Run): string[] {
  const [serves] = linesOf([run], / serves port /)
  if (serves === undefined || run.ended === undefined) return []
  const everyMs = 1000 * REPORT_EVERY_S
  const first = Math.ceil(serves.atMs / everyMs)
  const length = Math.floor((run.ended.atMs - TAKE_OVER_MS) / everyMs) - first + 1
  return Array.from({ length }, (_, index) => new Date((first + index) * everyMs).toISOString())
}

function reportProblems(runs: readonly Run[], due: ReadonlySet<string>): string[] {
  const problems: string[] = []
  const lastByDate = new Map<string, { run: Run; atMs: number; isDone: boolean }>()
  const done = new Set<string>()
  for (const { run, atMs, text } of linesOf(runs, /^report \S+ (begins|is done)$/)) {
    const [, date = '', stage] = text.split(' ')
    const last = lastByDate.get(date)
    const isDone = stage !== 'begins'
    if (isDone) done.add(date)
    else if (last !== undefined && !wasCutOff(last, atMs))
      problems.push(`${run.name} repeated the report ${date} of ${last.run.name}`)
    lastByDate.set(date, { run, atMs, isDone })
  }
  const missing = [...due].filter((date) => !done.has(date))
  return [...problems, ...missing.map((date) => `nobody finished the report ${date}`)]
}

/** A kill right after the end of a report can prevent the news of it. */
function wasCutOff(last: { run: Run; atMs: number; isDone: boolean }, byMs: number): boolean {
  const { ended } = last.run
  if (ended === undefined || ended.atMs > byMs) return false
  return !last.isDone || (ended.signal === 'SIGKILL' && ended.atMs < last.atMs + 1000)
}
