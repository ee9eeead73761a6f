// The latest answer to a question to the agent, asked again for as long as a page shows it.

import { type Signal, useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { ApiError } from './api.ts'

export interface Latest<T> {
  /** Undefined until the first answer. */
  readonly answer: Signal<T | undefined>
  /** Why the agent refused, or why there is no answer yet; else empty. */
  readonly problem: Signal<string>
  /** The HTTP status of that refusal. */
  readonly status: Signal<number>
}

const RETRY_MS = 2000

/** Asks about a subject, again whenever `beatOf` returns another number, and after a failure that may pass. */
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
    let retry: number | undefined
    const attempt = async (): Promise<void> => {
      try {
        const found = await ask(subject)
        if (!isCurrent) return
        answer.value = found
        problem.value = ''
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        if (!isCurrent) return
        if (error.mayPass) retry = setTimeout(attempt, RETRY_MS)
        // An earlier answer stays in view, under the notice of the lost connection.
        if (error.isSilence && answer.value !== undefined) return
        status.value = error.status
        problem.value = error.message
      }
    }
    attempt()
    return () => {
      isCurrent = false
      clearTimeout(retry)
    }
  }, [subject, beat, ask, answer, problem, status])
  return { answer, problem, status }
}
