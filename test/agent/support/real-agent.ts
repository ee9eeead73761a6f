// Runs `hearsay agent` with a real node and sockets, in this process.

import { join } from 'node:path'
import { run } from '../../../src/agent/run.ts'
import { readToken, runningAgents } from '../../../src/agent/settings/agent-entries.ts'
import { realClock } from '../../../src/host/base/clock.ts'
import { createNode } from '../../../src/index.ts'
import { stateFolder } from '../../../src/node/state-folder.ts'
import { stateIn } from '../../systems.ts'
import { FakeWorld } from './fake-world.ts'
import { partsOf, runWords, Terminal } from './terminal.ts'

// Ages are counted from the real time here.
class RealTime extends FakeWorld {
  override readonly clock = realClock().now
}

export async function start(name: string, bind: string, folder: string, words: readonly string[]) {
  const env = stateIn(join(folder, name))
  const world = new RealTime()
  const terminal = new Terminal(world, { env })
  const argv = ['agent', '--dev', '--name', name, '--bind', bind, '--http', '127.0.0.1:0', ...words]
  const ended = run(argv, terminal.io, { ...partsOf(world), createNode })
  await terminal.until(({ log, err }) => log.includes('"started"') || err !== '')
  const stop = async () => {
    terminal.signal('SIGTERM')
    return await ended
  }
  const url = () => /"url":"([^"]+)"/.exec(terminal.log)?.[1] ?? ''
  return {
    stop,
    ended,
    metrics: async () => {
      const [entry] = runningAgents(stateFolder(env), process.platform)
      const Authorization = `Bearer ${readToken(entry?.tokenFile ?? '', process.platform)}`
      return await (await fetch(`${url()}/v1/metrics`, { headers: { Authorization } })).text()
    },
    ask: (asked: string | readonly string[]) => runWords(asked, world, { env }),
  }
}
