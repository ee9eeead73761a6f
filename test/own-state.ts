// Runs before every test file. It gets a state folder of its own, and no test finds the default data folders of an earlier one.

import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach } from 'vitest'

const folder = mkdtempSync(join(tmpdir(), 'hearsay-user-'))
process.env[process.platform === 'win32' ? 'LOCALAPPDATA' : 'XDG_STATE_HOME'] = folder
const remove = (path: string) => rmSync(path, { recursive: true, force: true, maxRetries: 5 })

beforeEach(async () => {
  const data = join(folder, 'hearsay', 'data')
  if (!existsSync(data)) return
  const { foldersIn } = await import('../src/node/process-folder.ts')
  for (const group of readdirSync(data))
    for (const one of await foldersIn([join(data, group)])) if (!one.isInUse) remove(one.folder)
})
afterAll(() => remove(folder))
