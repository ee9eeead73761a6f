// The laboratory: any run of the explorer with the reader's own settings, step by step, with charts
// beside it.

import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { CommandLine } from '../explorer/command-line.tsx'
import { Controls } from '../explorer/controls.tsx'
import { newSeed } from '../explorer/runs.ts'
import { AsTable } from '../picture/as-table.tsx'
import { Legend } from '../picture/legend.tsx'
import { outcomeText, reachText, sendsText } from '../picture/run-text.ts'
import { RunView } from '../picture/run-view.tsx'
import { counted } from '../plurals.ts'
import { type Bench, useBench } from './bench.ts'
import { Charts } from './charts.tsx'
import { NodeCard } from './node-card.tsx'
import { commandOf, type Link } from './settings.ts'
import { SettingsForm } from './settings-form.tsx'

export const WORKING = 'Simulating the run …'
/** With this height over width, a laptop shows the sliders, the picture and its buttons at once. */
const WIDE_SHAPE = 0.34

export function Laboratory({ link, first }: { readonly link: Link; readonly first: TracedRun }) {
  const bench = useBench(link, first)
  const { run, player, settings, applied, selected, change } = bench
  return (
    <section class="scene">
      <h1>Change it yourself</h1>
      {bench.problems.value.length > 0 && (
        <div class="refused" role="alert">
          {bench.problems.value.map((problem, at) => (
            <p key={at}>{problem}</p>
          ))}
        </div>
      )}
      <SettingsForm settings={settings.value} onChange={change} />
      <div class="bench">
        <Picture {...bench} />
        {selected.value !== undefined && (
          <NodeCard
            run={run.value}
            node={selected.value}
            onSelect={(node) => {
              selected.value = node
            }}
            isWorking={bench.isWorking.value}
            onCrash={bench.toggleCrash}
            onClose={() => {
              selected.value = undefined
              // The focus would otherwise end with the card.
              if (document.activeElement?.closest('.card'))
                document.querySelector<HTMLElement>('.picker')?.focus()
            }}
          />
        )}
      </div>
      <Controls player={player} run={run.value} onNewRun={() => change({ seed: newSeed() })} />
      <Charts run={run.value} settings={applied.value} />
      <AsTable run={run.value} columns={[{ title: 'Living nodes that know', run: run.value }]} />
      <h2>The same run on the command line</h2>
      <CommandLine text={`npx ${commandOf(settings.value)}`} />
    </section>
  )
}

function Picture({ run: { value: run }, player, selected, isWorking }: Bench) {
  const steps = player.steps.value
  const reach = reachText(run, steps)
  return (
    <div class={isWorking.value ? 'shown busy' : 'shown'}>
      <p class="working" role="status">
        {isWorking.value && WORKING}
      </p>
      <div class="result">
        <p class="count">{reach}</p>
        <p class="outcome">{outcomeText(run)}</p>
      </div>
      <RunView
        run={run}
        shape={matchMedia('(max-width: 760px)').matches ? undefined : WIDE_SHAPE}
        player={player}
        label={reach}
        selected={selected.value}
        onSelect={(node) => {
          selected.value = node
        }}
      />
      <p class="faint">
        round {run.roundOf(steps)} of {run.rounds}, {sendsText(steps)},{' '}
        {counted(run.messagesAfter(steps), 'message')} in all, {run.busiestAfter(steps)} by the
        busiest node
      </p>
      {run.lists.isCut && <p>This run stops at the limit on messages that a page can show.</p>}
      <Legend run={run} />
    </div>
  )
}
