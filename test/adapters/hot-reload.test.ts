// Runs the guide's recipe for hot reload in the development servers of Vite and Next.js.

import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { programOf } from '../docs/pages.ts'
import { IS_OLDEST, PROJECT } from './support/project.ts'

test.skipIf(IS_OLDEST).each(['vite', 'next'])(
  'under %s, each save leaves one node, with the new code',
  async (server) => {
    const { code } = programOf('docs/guide.md', 'reloading.mjs')
    const program = [`${PROJECT}/programs/reloading.mjs`, server, code]
    const env = { ...process.env, NODE_ENV: 'development', NEXT_TELEMETRY_DISABLED: '1' }
    const { stdout } = await promisify(execFile)(process.execPath, program, {
      env,
      timeout: 280_000,
    })
    expect(stdout.match(/^answers: .*/gm)).toEqual([1, 2, 3].map((save) => `answers: save ${save}`))
  },
  300_000,
)
