// Times every feature through the library, the adapters, the HTTP API and the command line, each on a
// small and a large input, and beside its peer. Prints a Markdown table for each scene.

import { readFlags } from './support/flags.ts'
import { progress } from './support/lines.ts'
import { ADAPTER_SCENES } from './survey/adapters.ts'
import { AGENT_SCENES } from './survey/agent.ts'
import { COORDINATION_SCENES } from './survey/coordination.ts'
import { survey } from './survey/measure.ts'
import { MESSAGE_SCENES } from './survey/messages.ts'
import { STATE_SCENES } from './survey/state.ts'

const SCENES = [
  ...STATE_SCENES,
  ...MESSAGE_SCENES,
  ...COORDINATION_SCENES,
  ...ADAPTER_SCENES,
  ...AGENT_SCENES,
]
const NAMES_TEXT = `--only takes these scenes, or parts of their names: ${SCENES.map(({ name }) => name).join(', ')}`

const flags = readFlags(
  'npm run bench survey -- [--only A,B] [--calls A,B] [--ms 40]',
  `${NAMES_TEXT}\n--calls takes parts of the names of rows, and --ms the CPU time of each figure`,
)
const filterOf = (flag: string) => (name: string) =>
  flags
    .text(flag, '')
    .split(',')
    .some((part) => name.includes(part))

const chosen = SCENES.filter(({ name }) => filterOf('only')(name))
if (chosen.length === 0) {
  progress(NAMES_TEXT)
  process.exit(2)
}
const terms = { isChosen: filterOf('calls'), budgetMs: flags.number('ms', 40) }
for (const scene of chosen) await survey(scene, terms)
process.exit(0)
