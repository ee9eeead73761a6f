// A process that competes for a lock, a singleton and one job each second, with default options:
// node contender.js function|fixed OWN_ADDRESS ALL_ADDRESSES…. It prints each grant and each end as a JSON line.

import { writeSync } from 'node:fs'
import { createNode } from 'hearsay'
import { pause } from './time.ts'

export interface Deed {
  readonly kind: 'lock' | 'lead' | 'job'
  /** The fencing token, or the key of the job. */
  readonly id: number
  /** From the monotonic clock that all processes of a machine share. */
  readonly atMs: number
  readonly isEnd: boolean
}

const [, , seeds, bind = '', ...addresses] = process.argv
const join = seeds === 'function' ? async () => addresses : addresses
const keyring = [new Uint8Array(32).fill(7)]
const node = await createNode({
  name: `at-${bind.replace(':', '-')}`,
  bind,
  join,
  keyring,
  waitUntilReady: false,
})

function print(kind: Deed['kind'], id: number, isEnd = false): void {
  const deed: Deed = { kind, id, isEnd, atMs: Number(process.hrtime.bigint()) / 1e6 }
  writeSync(1, `${JSON.stringify(deed)}\n`)
}

/** The side that may not decide rejects calls, so errors are expected. */
async function repeat(call: () => Promise<unknown>): Promise<never> {
  for (;;) await Promise.all([call().catch(() => {}), pause(500)])
}

node.singleton('leader', ({ signal, token }) => {
  print('lead', token)
  signal.addEventListener('abort', () => print('lead', token, true))
})
void repeat(() =>
  node.lock('stock', async ({ token }) => {
    print('lock', token)
    await pause(150)
    print('lock', token, true)
  }),
)
void repeat(() => {
  const second = Math.floor(Date.now() / 1000)
  return node.once(`bill ${second}`, () => print('job', second), { ttlMs: 3_600_000 })
})
