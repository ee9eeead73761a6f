// Scene 2: the squares of the race move into columns, one for each round in which nodes heard.

import { useComputed, useSignal } from '@preact/signals'
import { useCallback, useMemo, useRef } from 'preact/hooks'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { type Box, columnLayout, type Layout } from '../picture/layout.ts'
import { Player, wantsStillness } from '../picture/player.ts'
import { RunView } from '../picture/run-view.tsx'
import { Choice } from './choice.tsx'
import { useFirstView } from './in-view.ts'
import { gossipRun } from './runs.ts'
import { ToLaboratory } from './to-laboratory.tsx'

const FANOUTS = [1, 2, 3] as const
const GROWTH = { 1: 'doubles', 2: 'triples', 3: 'quadruples' } as const
const ROUND_MS = 650
/** With more rounds, a phone has no room for all counts in one line. */
const ROUNDS_IN_ONE_LINE = 11

export function Count() {
  const fanout = useSignal<1 | 2 | 3>(2)
  const isCounted = useSignal(wantsStillness())
  const run = useComputed(() => gossipRun(fanout.value))
  const player = useMemo(
    () => new Player({ last: () => run.peek().steps, stepMs: () => ROUND_MS / fanout.peek() }),
    [run, fanout],
  )
  const picture = useRef<HTMLDivElement>(null)
  const begin = useCallback(() => {
    isCounted.value = true
  }, [isCounted])
  useFirstView(picture, begin)
  useMemo(() => player.show(run.peek().steps), [player, run])

  const choose = (chosen: 1 | 2 | 3): void => {
    fanout.value = chosen
    isCounted.value = true
    player.restart()
  }
  return (
    <section class="scene" id="count">
      <h2 class="title">In which round did each node hear?</h2>
      <p class="lead">
        In each round, everyone who knows tells {fanout} {fanout.value === 1 ? 'other' : 'others'}:{' '}
        {fanout} {fanout.value === 1 ? 'send' : 'sends'} in a row. The number of nodes that know{' '}
        <strong>{GROWTH[fanout.value]}</strong> at first. Then most messages reach a node that knows
        already, and the last few take the longest.
      </p>
      <Choice label="Each tells" choices={FANOUTS} chosen={fanout.value} onChoose={choose} />
      <div ref={picture}>
        <RunView
          run={run.value}
          player={player}
          label={`Nodes by the round in which they heard: ${heardByRound(run.value, run.value.steps).join(', ')}`}
          shape={0.34}
          layout={isCounted.value ? inColumns : undefined}
          style={isCounted.value ? growing : undefined}
        />
        <Rounds run={run.value} steps={player.steps.value} />
      </div>
      <p>
        <ToLaboratory settings={{ fanout: fanout.value }} />
      </p>
    </section>
  )
}

const growing = (): { readonly isGrowing: boolean } => ({ isGrowing: true })

function inColumns(run: TracedRun, box: Box): Layout {
  const rounds = Array.from({ length: run.nodes }, (_, node) => run.heardInRound(node) ?? -1)
  return columnLayout(rounds, run.rounds + 1, box)
}

function heardByRound(run: TracedRun, steps: number): readonly number[] {
  const known = [...run.lists.roundEnds]
    .filter((end) => end <= steps)
    .map((end) => run.knowingAfter(end))
  return known.map((count, round) => count - (known[round - 1] ?? 0))
}

/** Shows below each column its number of nodes, and the round. */
function Rounds({ run, steps }: { readonly run: TracedRun; readonly steps: number }) {
  const counts = heardByRound(run, steps)
  return (
    <ol class={run.rounds > ROUNDS_IN_ONE_LINE ? 'rounds dense' : 'rounds'} aria-hidden="true">
      {Array.from({ length: run.rounds + 1 }, (_, round) => (
        <li key={round}>
          <strong>{counts[round] ?? '\u00a0'}</strong>
          <span class="faint">{round === 0 ? 'start' : round}</span>
        </li>
      ))}
    </ol>
  )
}
