// Moves the user's state folder into `build`, for this process and its children. So tests, checks and
// benchmarks leave no key and no entry of an agent in the real home.

import { fileURLToPath } from 'node:url'

const folder = fileURLToPath(new URL('../build/user-state', import.meta.url))
process.env[process.platform === 'win32' ? 'LOCALAPPDATA' : 'XDG_STATE_HOME'] = folder
