// Scene 1: a direct broadcast beside gossip, in which each node that knows tells two others. Both
// sides share one clock, which counts sends.

import { useComputed } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { AsTable } from '../picture/as-table.tsx'
import { Legend } from '../picture/legend.tsx'
import { Player } from '../picture/player.ts'
import { reachText, sendsText } from '../picture/run-text.ts'
import { RunView } from '../picture/run-view.tsx'
import { counted } from '../plurals.ts'
import { Controls } from './controls.tsx'
import { directRun, gossipRun, newSeed, RACE_FANOUT, raceResult, raceSeed } from './runs.ts'
import { ToLaboratory } from './to-laboratory.tsx'

/** The race takes twelve seconds. */
const STEP_MS = 545

export function Race() {
  const direct = useComputed(() => directRun())
  const gossip = useComputed(() => gossipRun(RACE_FANOUT))
  const player = useMemo(
    () => new Player({ last: () => gossip.peek().steps, stepMs: () => STEP_MS }),
    [gossip],
  )
  useEffect(() => {
    player.restart()
    return () => player.pause()
  }, [player])
  const playAnother = (): void => {
    raceSeed.value = newSeed()
    player.restart()
  }
  const { steps } = player
  return (
    <section class="scene" id="race">
      <h1>{headline(direct.value, gossip.value, steps.value)}</h1>
      <div class="sides">
        <Side title="One node tells everyone" run={direct.value} player={player} isDirect />
        <Side
          title="Everyone who knows tells two others each round"
          run={gossip.value}
          player={player}
        />
      </div>
      <Legend run={gossip.value} />
      <Controls player={player} run={gossip.value} onNewRun={playAnother}>
        <ToLaboratory />
      </Controls>
      <Honesty
        direct={direct.value}
        gossip={gossip.value}
        isOver={steps.value === gossip.value.steps}
      />
      <AsTable
        run={gossip.value}
        columns={[
          { title: 'One node tells everyone', run: direct.value },
          { title: 'Everyone tells two others', run: gossip.value },
        ]}
      />
    </section>
  )
}

function headline(direct: TracedRun, gossip: TracedRun, steps: number): string {
  if (steps < 3) return 'One node has news for a thousand. Which way is faster?'
  if (steps < gossip.steps) {
    const moment = `In round ${gossip.roundOf(steps)}, after ${sendsText(steps)}`
    return `${moment}, gossip has reached ${gossip.knowingAfter(steps)} nodes, and one node alone ${direct.knowingAfter(steps)}.`
  }
  return raceResult(gossip)
}

interface SideProps {
  readonly title: string
  readonly run: TracedRun
  readonly player: Player
  readonly isDirect?: boolean
}

function Side({ title, run, player, isDirect = false }: SideProps) {
  const steps = player.steps.value
  const reach = reachText(run, steps)
  const sent = run.busiestAfter(steps)
  const left = run.busiestAfter(run.steps) - sent
  return (
    <div class="side">
      <h2>{title}</h2>
      <RunView run={run} player={player} label={`${title}: ${reach}`} />
      <p class="count">{reach}</p>
      <p class="faint">
        {isDirect
          ? `The one node has sent ${counted(sent, 'message')}, and has ${left} left to send.`
          : `No node has sent more than ${counted(sent, 'message')}.`}
      </p>
    </div>
  )
}

function Honesty({
  direct,
  gossip,
  isOver,
}: {
  readonly direct: TracedRun
  readonly gossip: TracedRun
  readonly isOver: boolean
}) {
  const all = gossip.messagesAfter(gossip.steps)
  return (
    <div class="honesty">
      <p style={{ visibility: isOver ? 'visible' : 'hidden' }}>
        Gossip sends more in all: {all} messages against {direct.steps}. No node sends more than{' '}
        {gossip.busiestAfter(gossip.steps)} of them.
      </p>
      <details>
        <summary>How long is one send?</summary>
        <p>
          One machine can send a thousand small packets in well under a second, so a single small
          message overloads nobody. Many of them every second do. And if the source dies half-way,
          the others never hear.
        </p>
      </details>
    </div>
  )
}
