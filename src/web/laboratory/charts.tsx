// The charts beside a run: how many nodes know after each round, with the range of 200 other runs
// and the exact expectation, and how many messages each node sent. They are computed in slices, so
// that the page stays responsive.

import { type ReadonlySignal, useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Size } from '../../sim/lab/charts/frame.ts'
import { sendsChart } from '../../sim/lab/charts/sends-chart.ts'
import { spreadChart } from '../../sim/lab/charts/spread-chart.ts'
import { seedOfRun } from '../../sim/lab/rounds/draws.ts'
import { exactSpreadInSteps, hasExactSpread } from '../../sim/lab/rounds/exact/spread.ts'
import { Runner } from '../../sim/lab/rounds/runner.ts'
import { Sampler } from '../../sim/lab/rounds/sample.ts'
import { type Summary, summarise } from '../../sim/lab/rounds/summary.ts'
import type { TracedScenario } from '../../sim/lab/traced/trace.ts'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { counted } from '../plurals.ts'
import { inSlices } from '../slices.ts'

const RUNS = 200
/** The most nodes of the laboratory. */
const NODES_MAX = 10_000

export interface ChartsProps {
  readonly run: TracedRun
  readonly scenario: TracedScenario
}

export function Charts({ run, scenario }: ChartsProps) {
  const sends = useSignal('')
  const spread = useSignal('')
  useEffect(() => {
    const work = function* (): Generator<void> {
      spread.value = ''
      sends.value = sendsOf(run, scenario)
      yield* drawSpread(run, scenario, spread)
    }
    return inSlices(work())
  }, [run, scenario, sends, spread])
  return (
    <div class="charts">
      {spread.value === '' ? (
        <p class="faint">Playing {RUNS} other runs …</p>
      ) : (
        <Chart svg={spread} />
      )}
      {sends.value !== '' && <Chart svg={sends} />}
      {!hasExactSpread(scenario, NODES_MAX) && (
        <p class="faint">The exact expectation is known where everyone who knows tells others.</p>
      )}
    </div>
  )
}

/** Shows a chart as an image, so that nothing in it becomes part of the page. */
function Chart({ svg }: { readonly svg: ReadonlySignal<string> }) {
  const text = /<desc[^>]*>([^<]*)</.exec(svg.value)?.[1] ?? ''
  return <img src={`data:image/svg+xml,${encodeURIComponent(svg.value)}`} alt={text} />
}

function* drawSpread(
  run: TracedRun,
  scenario: TracedScenario,
  shown: { value: string },
): Generator<void> {
  const runner = new Runner(scenario)
  const sampler = new Sampler()
  for (let other = 0; other < RUNS; other++) {
    yield
    sampler.add(yield* runner.runInSteps(seedOfRun(run.lists.seed, other)))
  }
  yield
  const summary = summarise(scenario, sampler.sample())
  yield
  shown.value = spreadOf(run, summary, undefined)
  yield
  if (!hasExactSpread(scenario, NODES_MAX)) return
  const law = yield* exactSpreadInSteps(scenario, NODES_MAX)
  shown.value = spreadOf(
    run,
    summary,
    law.byRound.map(({ mean }) => mean / law.plan.alive),
  )
}

/** Returns a size at which the text of a chart is readable on this screen. */
function chartSize(): Size {
  return matchMedia('(max-width: 760px)').matches
    ? { width: 420, height: 330 }
    : { width: 620, height: 400 }
}

function spreadOf(run: TracedRun, summary: Summary, exact: readonly number[] | undefined): string {
  const { alive } = summary.plan
  const rounds = Math.max(run.rounds, summary.byRound.length - 1)
  return spreadChart({
    size: chartSize(),
    caption: {
      id: 'spread',
      title: 'Who knows after each round',
      subtitle: `mean and 90 % band of ${summary.runs} other runs${exact === undefined ? '' : ', and the exact law'}`,
      description: `This run took ${counted(run.rounds, 'round')}. ${othersOf(summary)}`,
    },
    runs: summary.runs,
    rows: summary.byRound.slice(0, rounds + 1).map(({ round, informed }) => ({
      round,
      mean: informed.mean / alive,
      low: informed.p5 / alive,
      high: informed.p95 / alive,
    })),
    formula: {
      label: 'this run',
      shares: [...run.lists.roundEnds].map((end) => {
        const living = run.livingAfter(end)
        return living.knowing / Math.max(1, living.alive)
      }),
    },
    ...(exact === undefined ? {} : { exact }),
  })
}

function othersOf({ runs, toAll }: Summary): string {
  const reached = `${toAll.count} of ${runs} other runs reached all living nodes`
  return toAll.count === 0
    ? `${reached}.`
    : `${reached}, after a median of ${counted(toAll.p50, 'round')}.`
}

function sendsOf(run: TracedRun, { protocol }: TracedScenario): string {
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
