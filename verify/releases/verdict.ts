// Compares the failures of a release's tests with the list of excuses.

import type { Excuse } from './excuses.ts'
import type { Failure } from './run-tests.ts'

export interface Verdict {
  readonly breaks: readonly Failure[]
  readonly excused: number
  /** Listed failures that did not occur. Left in the list, they would hide a later break. */
  readonly stale: readonly { readonly file: string; readonly what: string }[]
}

export const isAtLeast = (version: string, other: string) =>
  version.localeCompare(other, 'en', { numeric: true }) >= 0

/** `files` are the test files that ran. */
export function judge(
  run: {
    readonly version: string
    readonly files: readonly string[]
    readonly failures: readonly Failure[]
  },
  excuses: readonly Excuse[],
): Verdict {
  const { version, files, failures } = run
  const listed = excuses
    .filter(({ until }) => isAtLeast(until, version))
    .flatMap(({ until, file, failures }) => failures.map((what) => ({ until, file, what })))
  const covers = (row: (typeof listed)[number], { file, what }: Failure) =>
    row.file === file && what.includes(row.what)
  const breaks = failures.filter((failure) => !listed.some((row) => covers(row, failure)))
  const stale = listed
    .filter(({ until, file }) => until === version && files.includes(file))
    .filter((row) => !failures.some((failure) => covers(row, failure)))
    .map(({ file, what }) => ({ file, what }))
  return { breaks, excused: failures.length - breaks.length, stale }
}
