// What all programs share: a node that knows its cluster, and an HTTP server for the test.

import { createServer } from 'node:http'
import { createNode } from 'hearsay'

export async function joinedNode() {
  const { SEED, BIND } = process.env
  const node = await createNode({
    name: `${process.pid}`,
    label: 'test',
    bind: BIND,
    join: SEED,
    logger: false,
  })
  await node.ready({ atLeast: 3 })
  // A second later all three own keys.
  while (node.owners('', 3).length < 3) {
    await new Promise((resolve) => {
      const stop = node.on('owners-change', () => resolve(stop()))
    })
  }
  return node
}

/** Listens on a port of the system's choice, and prints the URL. */
export function listen(server) {
  server.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`))
}

/** Answers each path with the JSON of its function's result. */
export function serve(answers) {
  return createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://localhost')
    try {
      const result = await answers[pathname](Object.fromEntries(searchParams))
      response.end(JSON.stringify(result ?? null))
    } catch (error) {
      response.writeHead(500).end(String(error))
    }
  })
}
