// `hearsay sim`: simulates one scenario many times and reports how the rumor spread, with charts
// and a report page on request. After an interruption it reports the completed runs.

import { exactSpread, hasExactSpread, summarise } from '../../sim/index.ts'
import type { RunCommand } from '../command.ts'
import { type Exit, exits } from '../contract.ts'
import { simCharts } from '../sim/flags.ts'
import { type Outputs, outputsOf } from '../sim/outputs.ts'
import {
  exitOf,
  liveLines,
  nothingDone,
  playRuns,
  type Stage,
  withStage,
} from '../sim/run-scenario.ts'
import { type Asked, askedOf } from '../sim/scenario-flags.ts'
import { counted } from '../sim/scenario-text.ts'
import { simAnswer, simReport } from '../sim/sim-answer.ts'
import { drawSim } from '../sim/sim-pictures.ts'
import { refuseTraceFlags, traceAnswer } from '../sim/trace-answer.ts'

const DEFAULTS = { protocol: 'push', nodes: 1000, runs: 500, command: 'sim' } as const

/** Simulates the scenario; exit 130 or 5 if it ended before all runs were done. */
export const sim: RunCommand = async (context) => {
  const asked = askedOf(context.flags, DEFAULTS)
  if (context.flags.trace === true) {
    context.print.answer(traceAnswer(asked, context.flags, context.print))
    return exits.done
  }
  refuseTraceFlags(context.flags)
  const outputs = outputsOf(context, simCharts)
  return await withStage(context, (stage) => simulate(stage, asked, outputs))
}

async function simulate(stage: Stage, asked: Asked, outputs: Outputs): Promise<Exit> {
  const { print, io } = stage.context
  const sample = await playRuns(stage, asked, liveLines(stage, asked))
  if (sample === undefined) throw nothingDone(stage, counted(asked.runs, 'run'))
  const summary = summarise(asked.scenario, sample)
  const exact = hasExactSpread(asked.scenario) ? exactSpread(asked.scenario) : undefined
  const told = { asked, summary, exact }
  const pictures = await drawSim(stage, told, outputs.charts)
  print.answer(simAnswer(told, print, io.out.columns))
  outputs.write(pictures, () => simReport(told))
  if (summary.runs < asked.runs) {
    print.talk(`stopped after ${summary.runs} of ${asked.runs} runs; the figures cover those`)
  }
  return exitOf(stage)
}
