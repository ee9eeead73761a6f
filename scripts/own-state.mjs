// Moves the user's state folder into a new one under `build`, for this process and its children. So checks and
// benchmarks leave nothing in the real home, and find no values of an earlier run.

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const parent = fileURLToPath(new URL('../build/user-state/', import.meta.url))
mkdirSync(parent, { recursive: true })
const folder = mkdtempSync(parent)
process.env[process.platform === 'win32' ? 'LOCALAPPDATA' : 'XDG_STATE_HOME'] = folder
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }))
