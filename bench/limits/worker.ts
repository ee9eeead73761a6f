// The other members of `limits.ts`. Arguments: the address to join, and the size of the cluster.

import { setTimeout as sleep } from 'node:timers/promises'
import { createNode } from 'hearsay'
import { expressStore } from 'hearsay/limits'
import { KEYRING } from '../support/key.ts'

const [, , join = '', members] = process.argv
process.on('disconnect', () => process.exit())
for (let i = 1; i < Number(members); i++) {
  expressStore(
    await createNode({ name: `n${i}`, bind: '127.0.0.1:0', keyring: KEYRING, join, logger: false }),
    'api',
  )
  // Each member connects to all others, and they share one thread.
  await sleep(5 * i)
}
process.send?.('started')
