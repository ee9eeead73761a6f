// The example of a chat: people at different Socket.IO servers read each other.

import { expect, test } from 'vitest'
import { Copy } from './support/copy.ts'

const copy = new Copy('chat')

test('messages, joins and leaves at one server reach the others', async () => {
  const [start, clients = ''] = copy.steps
  const [asAnn, asBob] = clients.split('\n')
  await using servers = copy.start(start)
  await servers.prints(/http:/, 3)

  await using ann = copy.start(asAnn)
  await ann.prints(/here: ann/)
  await using bob = copy.start(asBob)
  await bob.prints(/here: ann, bob|ann joins/)
  await ann.prints(/bob joins/)

  ann.type('hello')
  await bob.prints(/ann: hello/)
  bob.type('hello, ann')
  await ann.prints(/bob: hello, ann/)
  ann.signal('SIGINT')
  await bob.prints(/ann leaves/)
  expect(servers.output).not.toMatch(/error/i)
})
