// The latest answer to a question to the agent, asked again for as long as a page shows it.

import { type Signal, useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { ApiError } from './api.ts'

export interface Latest<T> {
  /** Undefined until the first answer. */
  readonly answer: Signal<T | undefined>
  /** Why the agent refused; empty if it did not. */
  readonly problem: Signal<string>
  /** The HTTP status of that refusal. */
  readonly status: Signal<number>
}

/** Asks about a subject, and again whenever `beatOf` returns another number. */
export function useLatest<T>(
  subject: string | undefined,
  ask: (subject: string) => Promise<T>,
  beatOf: (answer: T | undefined) => number,
): Latest<T> {
  const answer = useSignal<T | undefined>(undefined)
  const problem = useSignal('')
  const status = useSignal(0)
  const beat = beatOf(answer.value)
  useEffect(() => {
    if (subject === undefined) return
    let isCurrent = beat >= 0
    ask(subject).then(
      (found) => {
        if (!isCurrent) return
        answer.value = found
        problem.value = ''
      },
      (error: unknown) => {
        // If the agent does not answer at all, the header of the page says so.
        if (!isCurrent || !(error instanceof ApiError)) return
        status.value = error.status
        problem.value = error.message
      },
    )
    return () => {
      isCurrent = false
    }
  }, [subject, beat, ask, answer, problem, status])
  return { answer, problem, status }
}
