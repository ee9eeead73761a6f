// The finished race as plain HTML and SVG, made when the pages are built. The page shows it first,
// and it is all that a browser without scripts shows.

import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { gridLayout } from '../picture/layout.ts'
import { reachText } from '../picture/run-text.ts'
import { directRun, gossipRun, RACE_FANOUT, raceResult } from './runs.ts'

const BOX = { width: 560, height: 322 }

/** Returns the main part of the page as it is before any script has run. */
export function stillRace(): string {
  const gossip = gossipRun(RACE_FANOUT)
  const direct = directRun()
  const { steps } = gossip
  return `<section class="scene">
<h1>${raceResult(gossip)}</h1>
<div class="sides">
${side('One node tells everyone', direct, steps)}
${side('Everyone who knows tells two others each round', gossip, steps)}
</div>
</section>`
}

function side(title: string, run: TracedRun, steps: number): string {
  return `<div class="side">
<h2>${title}</h2>
${picture(run, steps)}
<p class="count">${reachText(run, steps)}</p>
</div>`
}

/** Draws one path for each colour, so that a thousand squares take only a few kilobytes. */
function picture(run: TracedRun, steps: number): string {
  const { xy, side: length, pitch, width, height } = gridLayout(run.nodes, BOX)
  const paths = { uninformed: '', knows: '' }
  const round = (value: number): number => Math.round(value * 10) / 10
  const square = (x: number, y: number, by: number): string =>
    `M${round(x)} ${round(y)}h${round(by)}v${round(by)}h-${round(by)}z`
  for (let node = 1; node < run.nodes; node++) {
    const kind = run.hasHeard(node, steps) ? 'knows' : 'uninformed'
    paths[kind] += square(xy[2 * node] ?? 0, xy[2 * node + 1] ?? 0, length)
  }
  const [x = 0, y = 0] = xy
  const isBusy = run.steps > steps
  const source = isBusy ? square(x, y, 2 * pitch + length) : square(x + pitch, y + pitch, length)
  return `<svg class="still" viewBox="0 0 ${round(width)} ${round(height)}" role="img" aria-label="${reachText(run, steps)}"><path class="uninformed" d="${paths.uninformed}"/><path class="knows" d="${paths.knows}"/><path class="news" d="${source}"/></svg>`
}
