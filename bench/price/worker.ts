// One process of a deployment. It starts its client, and times calls that it awaits one after another.

import { answerCommands } from '../support/commands.ts'
import { sleep } from '../support/lines.ts'
import { type Call, type Client, connect, type Start } from './systems.ts'

/** Each round uses all of them, so the first vote for a shard key falls into the warm-up. */
const KEYS = 100

let client: Client
let heard = 0

const commands = {
  /** Does nothing. Its answer shows that Node.js itself has started. */
  ping() {},

  /** Returns the time from the import of the package until the process is ready. */
  async start(start: Start) {
    const beforeMs = performance.now()
    client = await connect(start, () => heard++)
    return performance.now() - beforeMs
  },

  /** Begins a call every `everyMs`, but never before the last one has resolved. Returns their times. */
  async call(call: Call, forMs: number, everyMs: number) {
    const timesMs: number[] = []
    const startMs = performance.now()
    while (timesMs.length < KEYS || performance.now() - startMs < forMs) {
      const beforeMs = performance.now()
      await client[call](`key-${timesMs.length % KEYS}`)
      timesMs.push(performance.now() - beforeMs)
      await sleep(Math.max(0, startMs + timesMs.length * everyMs - performance.now()))
    }
    return timesMs
  },

  received: async () => ({ broadcasts: heard, value: await client.read('key-0') }),
  leave: async () => void (await client.leave()),
}

export type Commands = typeof commands

answerCommands(commands)
