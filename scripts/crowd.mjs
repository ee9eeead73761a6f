// Serves the dashboard of an agent that pretends to have many members, as in the tests, for
// measurements and pictures.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'vite'

/** With `keys` the agent also holds so many of them. */
export async function serveCrowd(members, keys = 0) {
  const state = mkdtempSync(join(tmpdir(), 'hearsay-crowd-'))
  process.env.XDG_STATE_HOME = state
  const vite = await createServer({
    configFile: false,
    logLevel: 'warn',
    appType: 'custom',
    optimizeDeps: { noDiscovery: true },
    server: { middlewareMode: true, hmr: false, ws: false, watch: null },
  })
  const { nodeAmong } = await vite.ssrLoadModule('/test/web/support/fake-cluster.ts')
  const { nodeHolding } = await vite.ssrLoadModule('/test/web/support/fake-state.ts')
  const { serveAgent } = await import('../dist/agent/index.js')
  const served = await serveAgent(
    keys === 0 ? await nodeAmong(members) : (await nodeHolding(keys, members)).node,
    { tokenForReads: false },
  )
  const close = async () => {
    await served.close()
    await vite.close()
    rmSync(state, { recursive: true, force: true })
  }
  return { url: served.url, close }
}
