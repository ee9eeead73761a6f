// One process of the web service. It answers `/read/ID`, `/write/ID` and `/lock/ID`.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { holdApplicationHeap } from '../support/application-heap.ts'
import { answerCommands } from '../support/commands.ts'
import { BACK_ENDS, type BackEnd, type Start, type System } from './back-ends.ts'

const CLIENTS = 500

let blocks: NodeJS.Timeout | undefined

async function handle(backEnd: BackEnd, path: string): Promise<unknown> {
  const [, kind, id] = path.split('/')
  if (kind === 'lock') return backEnd.lock(`order-${id}`)
  await Promise.all([backEnd.hit(`client-${Number(id) % CLIENTS}`), backEnd.isOnSale()])
  return kind === 'write' && backEnd.publish({ id: Number(id) })
}

const commands = {
  async start(system: System, start: Start) {
    holdApplicationHeap()
    const beforeMs = performance.now()
    const backEnd: BackEnd = await BACK_ENDS[system](start)
    if (!(await backEnd.isOnSale())) throw new Error(`${system} is ready, but lacks the flag`)
    const startMs = performance.now() - beforeMs
    const server = createServer({ keepAliveTimeout: 0 }, ({ url = '' }, response) => {
      handle(backEnd, url).then(
        () => response.end(),
        (error) => response.writeHead(500).end(String(error)),
      )
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { startMs, address: backEnd.address, port: (server.address() as AddressInfo).port }
  },

  /** Blocks the event loop for this part of each second. It uses no core, as if it had its own machine. */
  block(ms: number) {
    const cell = new Int32Array(new SharedArrayBuffer(4))
    const wait = () => Atomics.wait(cell, 0, 0, ms)
    clearInterval(blocks)
    if (ms === 0) return
    blocks = setInterval(wait, 1000)
    setImmediate(wait)
  },
}

export type Commands = typeof commands

answerCommands(commands)
