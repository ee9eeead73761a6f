// The charts beside a run: how many nodes know after each round, with the range of other runs
// and the exact expectation, and how many messages each node sent. They are computed in slices, so
// that the page stays responsive.

import { type ReadonlySignal, useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Size } from '../../sim/lab/charts/frame.ts'
import { sendsChart } from '../../sim/lab/charts/sends-chart.ts'
import { spreadChart } from '../../sim/lab/charts/spread-chart.ts'
import { exactSpreadInSteps, hasExactSpread } from '../../sim/lab/rounds/exact/spread.ts'
import { choosesNodes, type OtherRuns, otherRunsInSteps } from '../../sim/lab/traced/other-runs.ts'
import { TRACED_NODES_MAX, type TracedScenario } from '../../sim/lab/traced/trace.ts'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { outcomeText } from '../picture/run-text.ts'
import { counted } from '../plurals.ts'
import { inSlices } from '../slices.ts'
import { type Settings, scenarioOf } from './settings.ts'

export interface ChartsProps {
  readonly run: TracedRun
  /** Those of the run. */
  readonly settings: Settings
}

export function Charts({ run, settings }: ChartsProps) {
  const sends = useSignal('')
  const spread = useSignal('')
  useEffect(() => {
    const work = function* (): Generator<void> {
      spread.value = ''
      sends.value = sendsOf(run, settings.protocol)
      yield* drawSpread(run, settings, spread)
    }
    return inSlices(work())
  }, [run, settings, sends, spread])
  return (
    <div class="charts">
      {spread.value === '' ? <p class="faint">Playing other runs …</p> : <Chart svg={spread} />}
      {sends.value !== '' && <Chart svg={sends} />}
      {!hasLaw(settings) && (
        <p class="faint">
          The exact expectation is known where everyone who knows tells others, and no single node
          is crashed or left up.
        </p>
      )}
    </div>
  )
}

/** Shows a chart as an image, so that nothing in it becomes part of the page. */
function Chart({ svg }: { readonly svg: ReadonlySignal<string> }) {
  const text = /<desc[^>]*>([^<]*)</.exec(svg.value)?.[1] ?? ''
  return <img src={`data:image/svg+xml,${encodeURIComponent(svg.value)}`} alt={text} />
}

function hasLaw(settings: Settings): boolean {
  return !choosesNodes(settings) && hasExactSpread(scenarioOf(settings), TRACED_NODES_MAX)
}

function* drawSpread(
  run: TracedRun,
  settings: Settings,
  shown: { value: string },
): Generator<void> {
  const scenario = scenarioOf(settings)
  const others = yield* otherRunsInSteps(scenario, settings)
  yield
  shown.value = spreadOf(run, others, undefined)
  yield
  if (!hasLaw(settings)) return
  const law = yield* exactSpreadInSteps(scenario, TRACED_NODES_MAX)
  shown.value = spreadOf(
    run,
    others,
    law.byRound.map(({ mean }) => mean / law.plan.alive),
  )
}

/** Returns a size at which the text of a chart is readable on this screen. */
function chartSize(): Size {
  return matchMedia('(max-width: 760px)').matches
    ? { width: 420, height: 330 }
    : { width: 620, height: 400 }
}

function spreadOf(run: TracedRun, others: OtherRuns, exact: readonly number[] | undefined): string {
  return spreadChart({
    size: chartSize(),
    caption: {
      id: 'spread',
      title: 'Who knows after each round',
      subtitle: `mean and 90 % band of ${others.runs} other runs${exact === undefined ? '' : ', and the exact law'}`,
      description: `${outcomeText(run)} ${othersOf(others)}`,
    },
    runs: others.runs,
    rows: others.byRound.map((band, round) => ({ round, ...band })),
    formula: { label: 'this run', shares: run.sharesByRound() },
    ...(exact === undefined ? {} : { exact }),
  })
}

function othersOf({ runs, toAll }: OtherRuns): string {
  const reached = `${toAll.count} of ${runs} other runs reached all living nodes`
  return toAll.count === 0
    ? `${reached}.`
    : `${reached}, after a median of ${counted(toAll.p50, 'round')}.`
}

function sendsOf(run: TracedRun, protocol: TracedScenario['protocol']): string {
  const nodesBySends = new Map<number, number>()
  for (let node = 0; node < run.nodes; node++) {
    const sent = run.sentBy(node).length
    nodesBySends.set(sent, (nodesBySends.get(sent) ?? 0) + 1)
  }
  const source = run.sentBy(0).length
  const isBusiest = source === run.busiestAfter(run.steps)
  const remark = isBusiest ? { remark: `the source: ${source}` } : {}
  return sendsChart({
    size: chartSize(),
    caption: {
      id: 'sends',
      title: 'Who does the work',
      subtitle: `messages sent by each node; the source sent ${source}`,
      description: `The source sent ${counted(source, 'message')}, the busiest node ${run.busiestAfter(run.steps)}.`,
    },
    series: [{ label: protocol, colour: 0, nodesBySends, ...remark }],
  })
}
