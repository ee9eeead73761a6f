// Runs the changes that buttons start, one at a time, and says how the last one ended.

import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { ApiError } from './api.ts'
import { Declined } from './question.tsx'

export function useChange() {
  const outcome = useSignal({ text: '', tone: 'faint' })
  const isBusy = useSignal(false)
  const element = useRef<HTMLSpanElement>(null)
  const { tone } = outcome.value
  useEffect(() => {
    if (tone !== 'faint') element.current?.scrollIntoView({ block: 'nearest' })
  }, [tone])
  /** `done` names the result, as in `saved`. */
  const run = async (done: string, change: () => Promise<void>): Promise<void> => {
    if (isBusy.value) return
    isBusy.value = true
    outcome.value = { text: `Not ${done} yet …`, tone: 'faint' }
    try {
      await change()
      outcome.value = { text: `${done.charAt(0).toUpperCase()}${done.slice(1)}.`, tone: 'good' }
    } catch (error) {
      // The agent may have made a change whose answer was lost.
      const isUnknown = error instanceof ApiError && error.isSilence
      const reason = error instanceof Error ? error.message : String(error)
      const text = `${isUnknown ? 'It may not be' : 'Not'} ${done}: ${reason}.`
      outcome.value = { text, tone: 'bad' }
      if (!(error instanceof ApiError || error instanceof Declined)) throw error
    } finally {
      isBusy.value = false
    }
  }
  const clear = (): void => {
    outcome.value = { text: '', tone: 'faint' }
  }
  const status = (
    <span ref={element} class={`outcome ${tone}`} role="status">
      {outcome.value.text}
    </span>
  )
  return { run, clear, status, isBusy }
}
