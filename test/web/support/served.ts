// The HTTP server of an agent, as built: only there are the pages.

import type { Served, ServeOptions } from '../../../src/agent/index.ts'
import type { Node } from '../../../src/index.ts'

export const { serveAgent: serveClosed } = (await import(
  new URL('../../../dist/agent/index.js', import.meta.url).href
)) as { serveAgent: (node: Node, options?: ServeOptions) => Promise<Served> }

/** For tests of a page itself, which open it without the token. mounted.test.ts tests the access. */
export const serveAgent = (node: Node, options: ServeOptions = {}): Promise<Served> =>
  serveClosed(node, { tokenForReads: false, ...options })
