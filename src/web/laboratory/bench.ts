// The state of the laboratory: the settings, their run, the player, and the selected node. The
// address of the page and the settings follow each other.

import { batch, type ReadonlySignal, type Signal, useSignal } from '@preact/signals'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import { traceRunInSteps } from '../../sim/lab/traced/trace.ts'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { Player } from '../picture/player.ts'
import { inSlices } from '../slices.ts'
import {
  hashOf,
  type Link,
  readLink,
  type Settings,
  scenarioOf,
  withCrash,
  withoutCrash,
} from './settings.ts'

const STEP_MS = 450

export interface Bench {
  readonly settings: ReadonlySignal<Settings>
  /** One sentence for each invalid value in the address. */
  readonly problems: ReadonlySignal<readonly string[]>
  /** True while the run of the settings is being simulated. */
  readonly isWorking: ReadonlySignal<boolean>
  /** The last completed run and its settings; while working, the previous ones. */
  readonly run: ReadonlySignal<TracedRun>
  readonly applied: ReadonlySignal<Settings>
  readonly player: Player
  readonly selected: Signal<number | undefined>
  readonly change: (changed: Partial<Settings>) => void
  /** Makes a node crash at the shown moment, or undoes its crash. */
  readonly toggleCrash: (node: number) => void
}

/** Starts with the address of the page, and its run. */
export function useBench(link: Link, first: TracedRun): Bench {
  const settings = useSignal(link.settings)
  const problems = useSignal(link.problems)
  const isWorking = useSignal(false)
  const run = useSignal(first)
  const applied = useSignal(link.settings)
  const player = useMemo(
    () => new Player({ last: () => run.peek().steps, stepMs: () => STEP_MS }),
    [run],
  )
  const selected = useSignal<number | undefined>(undefined)
  const stopWork = useRef(() => {})
  const adopt = (next: Settings, show: () => void): void => {
    player.pause()
    settings.value = next
    isWorking.value = true
    stopWork.current()
    stopWork.current = playRun(next, (played) => {
      batch(() => {
        run.value = played
        applied.value = next
        isWorking.value = false
        if ((selected.peek() ?? 0) >= played.nodes) selected.value = undefined
        show()
      })
    })
  }
  const restart = (): void => player.restart()
  useEffect(() => {
    // Runs after the reader has typed another address, or gone back to one.
    const follow = (): void => {
      const typed = readLink(location.hash)
      problems.value = typed.problems
      adopt(typed.settings, restart)
    }
    addEventListener('hashchange', follow)
    restart()
    return () => {
      removeEventListener('hashchange', follow)
      player.pause()
    }
  }, [])

  const choose = (next: Settings, show: () => void): void => {
    adopt(next, show)
    problems.value = []
    history.replaceState(null, '', hashOf(next))
  }
  const change = (changed: Partial<Settings>): void => {
    choose({ ...settings.peek(), ...changed }, restart)
    selected.value = undefined
  }
  const toggleCrash = (node: number): void => {
    // The button describes the shown run, which must be that of the settings.
    if (isWorking.peek()) return
    const wasPlaying = player.isPlaying.peek()
    const wasOver = player.steps.peek() === run.peek().steps
    const isUp = run.peek().lists.crashedAt[node] === -1
    const next = isUp
      ? withCrash(settings.peek(), { node, afterStep: player.steps.peek() })
      : withoutCrash(settings.peek(), node)
    choose(next, () => {
      player.show(wasOver ? run.peek().steps : player.steps.peek())
      if (wasPlaying) player.play()
    })
  }
  return { settings, problems, isWorking, applied, run, player, selected, change, toggleCrash }
}

/** Simulates a run in slices and passes it to `use`; the returned function stops the work. */
export function playRun(settings: Settings, use: (run: TracedRun) => void): () => void {
  return inSlices(traceRunInSteps(scenarioOf(settings), settings), use)
}
