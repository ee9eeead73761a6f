// Runs the examples of the page about the HTTP API with curl against a real API. Only the port
// differs from the page.

import { spawn, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startAgent } from '../agent/support/running-agent.ts'
import { HAS_UNIX_SHELL } from '../systems.ts'
import { page } from './pages.ts'

const hasCurl = spawnSync('curl', ['--version']).status === 0
const shell = page('docs/http-api.md').blocks.find(({ language }) => language === 'sh')?.code ?? ''

test.runIf(hasCurl && HAS_UNIX_SHELL)('the examples of the HTTP API work', async () => {
  await using agent = await startAgent()
  const home = mkdtempSync(join(tmpdir(), 'hearsay-test-'))
  mkdirSync(join(home, '.local'))
  symlinkSync(agent.env.XDG_STATE_HOME ?? '', join(home, '.local/state'))
  const code = shell.replaceAll('127.0.0.1:7980', new URL(agent.url).host)
  const options = { env: { PATH: process.env.PATH, HOME: home }, detached: true }
  const running = spawn('sh', ['-ec', code], options)
  let said = ''
  await new Promise((done) => {
    running.on('exit', done)
    running.stdout.on('data', (chunk) => {
      said += chunk
      // The last example goes on until it is interrupted, with all that the shell started.
      if (said.includes('event: user') && running.pid) process.kill(-running.pid)
    })
  })
  for (const text of ['"MemberList"', '"EventSent"', '"StateWritten"', '\nsearch', 'event: user'])
    expect(said).toContain(text)
  rmSync(home, { recursive: true, force: true })
})
