// Draws the charts of `hearsay sim` by name, and runs the simulations that each of them needs.

import type { SpreadScenario, Summary } from '../../sim/index.ts'
import { faultGrid, limitGrid, runGrid } from './grids.ts'
import type { Picture } from './report-page.ts'
import type { Stage } from './run-scenario.ts'
import type { Told } from './sim-answer.ts'
import { faultsPicture, limitsPicture, sendsPicture, spreadPicture } from './sim-charts.ts'

/** Undefined if no simulation for the chart was completed. */
type Draw = (stage: Stage, told: Told) => Promise<string | undefined>

const draw: Readonly<Record<string, Draw>> = {
  spread: async (_, told) => spreadPicture(told),
  sends: async (_, { asked, summary }) => sendsPicture(asked, summary),
  faults: (stage, told) =>
    swept(stage, told, { what: 'loss and crashes', grid: faultGrid, picture: faultsPicture }),
  limits: (stage, told) =>
    swept(stage, told, { what: 'limits', grid: limitGrid, picture: limitsPicture }),
}

interface GridPicture {
  readonly what: string
  readonly grid: (scenario: SpreadScenario) => readonly SpreadScenario[]
  readonly picture: (asked: Told['asked'], grid: readonly Summary[]) => string
}

async function swept(
  stage: Stage,
  { asked }: Told,
  { what, grid, picture }: GridPicture,
): Promise<string | undefined> {
  const summaries = await runGrid(stage, what, grid(asked.scenario), asked)
  return summaries.length === 0 ? undefined : picture(asked, summaries)
}

/** Draws charts of a scenario; some of them simulate further scenarios first. */
export async function drawSim(
  stage: Stage,
  told: Told,
  names: readonly string[],
): Promise<readonly Picture[]> {
  const pictures: Picture[] = []
  for (const name of names) {
    const svg = await draw[name]?.(stage, told)
    if (svg !== undefined) pictures.push({ name, svg })
  }
  return pictures
}
