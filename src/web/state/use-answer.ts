// An answer of the agent, updated for as long as a page shows it.

import { useSignal } from '@preact/signals'
import { get } from '../dashboard/api.ts'
import { changes } from '../dashboard/cluster.ts'
import { type Latest, useLatest } from '../dashboard/use-latest.ts'

export interface Answered<T> extends Latest<T> {
  /** Asks again at once. */
  readonly ask: () => void
}

/** Asks again whenever the cluster changes, and every few seconds. Without a path it does not ask. */
export function useAnswer<T>(path: string | undefined): Answered<T> {
  const asked = useSignal(0)
  const latest = useLatest<T>(path, get, () => changes.value + asked.value)
  return {
    ...latest,
    ask: () => {
      asked.value++
    },
  }
}
