// The member `cat` as a process of its own, which a test can stop. It holds a lock and runs a singleton.

import { createNode } from 'hearsay'

const options = { name: 'cat', label: 'test', bind: '127.0.0.1:0', logger: false }
const node = await createNode({ ...options, join: process.argv[2] })
await node.ready({ atLeast: 3 })
await new Promise((resolve) => node.singleton('mailer', resolve))
await node.lock('certificate', () => new Promise(() => process.send('held'))).catch(() => {})
