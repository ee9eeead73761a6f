// A state folder for programs that do not inherit the variables of the test.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stateIn } from '../../systems.ts'

/** The variables for an empty one, so that no job counts as run. test/own-state.ts removes it. */
export function freshState() {
  return stateIn(mkdtempSync(join(process.env.XDG_STATE_HOME ?? tmpdir(), 'programs-')))
}
