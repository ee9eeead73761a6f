// Ends with status 0 if a build may be left out: SKIP_BUILD is set, and this copy of the repository
// has been built. The fresh clones of `check:package` inherit the variable, and must still build.

import { existsSync } from 'node:fs'

// The last step of a build writes this folder.
const isBuilt = existsSync(new URL('../dist/commonjs', import.meta.url))
process.exitCode = process.env.SKIP_BUILD && isBuilt ? 0 : 1
