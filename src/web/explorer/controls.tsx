// The buttons below a run. The keyboard does the same: Space, arrows, Home and End. A button without
// effect keeps the focus, so that the keys go on working. If nothing has the focus, the keys work
// for the first run whose buttons are in view.

import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import type { Player } from '../picture/player.ts'

export interface ControlsProps {
  readonly player: Player
  readonly run: TracedRun
  readonly onNewRun?: () => void
  /** What stands behind the buttons. */
  readonly children?: ComponentChildren
}

export function Controls({ player, run, onNewRun, children }: ControlsProps) {
  const steps = player.steps.value
  const isOver = steps >= run.steps
  const onRound = (by: -1 | 1): void => {
    player.pause()
    player.show(roundEdge(run, player.steps.peek(), by))
  }
  const toggle = (): void => {
    if (player.isPlaying.peek()) return player.pause()
    if (player.steps.peek() >= run.steps) player.show(0)
    player.play()
  }
  const jump = (step: number): void => {
    player.pause()
    player.show(step)
  }
  const steppers = { ArrowLeft: () => onRound(-1), ArrowRight: () => onRound(1) }
  const toolbar = useRef<HTMLDivElement>(null)
  useKeysInView(toolbar, { ' ': toggle, ...steppers })
  return (
    <div
      class="controls"
      role="toolbar"
      aria-label="The run"
      ref={toolbar}
      onKeyDown={(event) =>
        press(event, { ...steppers, Home: () => jump(0), End: () => jump(run.steps) })
      }
    >
      <button type="button" class="main" onClick={toggle} aria-disabled={run.steps === 0}>
        {player.isPlaying.value ? 'Pause' : isOver ? 'Again' : 'Play'}
      </button>
      <button type="button" onClick={() => onRound(-1)} aria-disabled={steps === 0}>
        One round back
      </button>
      <button type="button" onClick={() => onRound(1)} aria-disabled={isOver}>
        One round on
      </button>
      {onNewRun !== undefined && (
        <button type="button" onClick={onNewRun}>
          New random run
        </button>
      )}
      {children}
    </div>
  )
}

type Acts = Readonly<Record<string, () => void>>

function press(event: KeyboardEvent, acts: Acts): void {
  const act = acts[event.key]
  if (act === undefined || event.ctrlKey || event.altKey || event.metaKey) return
  event.preventDefault()
  act()
}

function useKeysInView(toolbar: { readonly current: Element | null }, acts: Acts): void {
  const latest = useRef(acts)
  latest.current = acts
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (event.target !== document.body) return
      const inView = [...document.querySelectorAll('.controls')].find(isInView)
      if (inView === toolbar.current) press(event, latest.current)
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [toolbar])
}

function isInView(element: Element): boolean {
  const { top, bottom } = element.getBoundingClientRect()
  return top >= 0 && bottom <= innerHeight
}

/** Returns the end of the round before `step`, or the next end of a round after it. */
function roundEdge(run: TracedRun, step: number, by: -1 | 1): number {
  const ends = [...run.lists.roundEnds]
  if (by === 1) return ends.find((end) => end > step) ?? run.steps
  return ends.findLast((end) => end < step) ?? 0
}
