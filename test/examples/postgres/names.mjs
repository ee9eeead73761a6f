// The name server of hosts.ts. Each line of its input has a name and all its addresses, and is confirmed by a line of output.

import { createInterface } from 'node:readline'
import { startNameServer } from '../../../verify/support/name-server.ts'

await using server = await startNameServer({}, 53, { host: process.argv[2] })
for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...addresses] = line.split(' ')
  server.entries.set(name, { a: addresses })
  console.log('listed')
}
