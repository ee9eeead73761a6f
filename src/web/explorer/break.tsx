// Scene 3: the same race, but the source crashes during it, messages are lost, and nodes are down.

import { type Signal, useComputed, useSignal } from '@preact/signals'
import { useCallback, useMemo, useRef } from 'preact/hooks'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { Legend } from '../picture/legend.tsx'
import { Player } from '../picture/player.ts'
import { crashText, reachText } from '../picture/run-text.ts'
import { RunView } from '../picture/run-view.tsx'
import { Controls } from './controls.tsx'
import { useFirstView } from './in-view.ts'
import { crashesOf, directRun, gossipRun, type Mishaps, RACE_FANOUT } from './runs.ts'
import { ToLaboratory } from './to-laboratory.tsx'

const STEP_MS = 450
/** The step at which the source crashes if the button is pressed before or after the run. */
const CRASH_AFTER = 6

export function Break() {
  const loss = useSignal(0)
  const crash = useSignal(0)
  const sourceDownAfter = useSignal<number | undefined>(undefined)
  const mishaps = useComputed<Mishaps>(() => ({
    loss: loss.value / 100,
    crash: crash.value / 100,
    sourceDownAfter: sourceDownAfter.value,
  }))
  const direct = useComputed(() => directRun(mishaps.value))
  const gossip = useComputed(() => gossipRun(RACE_FANOUT, mishaps.value))
  const player = useMemo(
    () => new Player({ last: () => gossip.peek().steps, stepMs: () => STEP_MS }),
    [gossip],
  )
  const root = useRef<HTMLDivElement>(null)
  const start = useCallback(() => player.restart(), [player])
  useFirstView(root, start)

  const isCrashed = sourceDownAfter.value !== undefined
  const crashSource = (): void => {
    if (sourceDownAfter.peek() !== undefined) return
    const { steps } = player.moment
    const isUnderWay = steps > 0 && steps < gossip.peek().steps
    sourceDownAfter.value = isUnderWay ? steps : CRASH_AFTER
    if (!isUnderWay) start()
  }
  const undoCrash = (): void => {
    if (sourceDownAfter.peek() === undefined) return
    sourceDownAfter.value = undefined
    start()
  }
  const change = (value: Signal<number>, to: number): void => {
    value.value = to
    start()
  }
  return (
    <section class="scene" id="break">
      <h2 class="title">Now break it</h2>
      <div class="mishaps">
        <div class="pair">
          <button type="button" class="danger" aria-disabled={isCrashed} onClick={crashSource}>
            Crash the source now
          </button>
          <button type="button" aria-disabled={!isCrashed} onClick={undoCrash}>
            Undo the crash
          </button>
        </div>
        <Slider label="Messages lost" value={loss} max={60} onChange={change} />
        <Slider label="Nodes crashed" value={crash} max={60} onChange={change} />
      </div>
      <p class="lead verdict" aria-live="polite">
        {score(gossip.value)} {crashText(gossip.value, 0, 'The source')}
      </p>
      <div class="sides" ref={root}>
        <Outcome title="One node tells everyone" run={direct.value} player={player} />
        <Outcome title="Everyone who knows tells two others" run={gossip.value} player={player} />
      </div>
      <Legend run={gossip.value} />
      <Controls player={player} run={gossip.value}>
        <ToLaboratory
          settings={{ loss: loss.value, crash: crash.value, crashes: crashesOf(mishaps.value) }}
        />
      </Controls>
    </section>
  )
}

interface SliderProps {
  readonly label: string
  readonly value: Signal<number>
  readonly max: number
  readonly onChange: (value: Signal<number>, to: number) => void
}

function Slider({ label, value, max, onChange }: SliderProps) {
  return (
    <label class="slider">
      <span>
        {label}: <strong>{value} %</strong>
      </span>
      <input
        type="range"
        min={0}
        max={max}
        step={5}
        value={value.value}
        onInput={(event) => onChange(value, Number(event.currentTarget.value))}
      />
    </label>
  )
}

function Outcome({
  title,
  run,
  player,
}: {
  readonly title: string
  readonly run: TracedRun
  readonly player: Player
}) {
  const steps = player.steps.value
  const { alive, knowing } = run.livingAfter(steps)
  const reach = reachText(run, steps)
  const hasStopped = run.hasCrashed(0, steps) && run.steps <= steps && knowing < alive
  return (
    <div class="side">
      <h3>{title}</h3>
      <RunView run={run} player={player} label={`${title}: ${reach}`} />
      <p class="count">{reach}</p>
      <p class="faint">{hasStopped ? 'The source is gone, and the news with it.' : '\u00a0'}</p>
    </div>
  )
}

/** Compares a run with the same one without faults. */
function score(run: TracedRun): string {
  const calm = gossipRun(RACE_FANOUT)
  const before = `Gossip needs ${calm.rounds} rounds when nothing fails`
  if (run.allKnowAfter === undefined) return `${before}. Now it ends before all know.`
  return run === calm ? `${before}.` : `${before}, and ${run.rounds} now.`
}
