// Tests `hearsay doctor` with an agent of another release.

import { once } from 'node:events'
import { createServer, get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test, vi } from 'vitest'
import { packageVersion } from '../../src/agent/version.ts'
import { startAgent } from './support/running-agent.ts'

vi.mock('../../src/agent/version.ts', { spy: true })

async function diagnose(agentVersion: string, ownVersion: string): Promise<string> {
  vi.mocked(packageVersion).mockReturnValue(agentVersion)
  await using agent = await startAgent()
  vi.mocked(packageVersion).mockReturnValue(ownVersion)
  return (await agent.ask('doctor')).out
}

test.each(['0.7.0', '0.10.0'])('doctor of %s says what an earlier agent misses', async (own) => {
  expect(await diagnose('0.6.0', own)).toContain(
    `runs release 0.6.0, so it cannot list what members before ${own} lack`,
  )
})

test.each(['0.7.0', '0.10.0'])('doctor of 0.7.0 trusts an agent of %s', async (version) => {
  expect(await diagnose(version, '0.7.0')).not.toContain('runs release')
})

test('doctor works behind a proxy that allows only the route of the checks', async () => {
  await using agent = await startAgent()
  await using proxy = createServer(({ url, headers: { authorization = '' } }, response) => {
    if (url !== '/v1/checks') return void response.writeHead(403).end()
    get(new URL(url, agent.url), { headers: { authorization } }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const { port } = proxy.address() as AddressInfo
  const env = { ...agent.env, HEARSAY_TOKEN: agent.token }
  const { out, err } = await agent.ask(`doctor --addr 127.0.0.1:${port} -o name`, { env })
  expect([out, err]).toEqual([(await agent.ask('doctor -o name')).out, ''])
})
