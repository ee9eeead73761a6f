// A service that is bundled into one file. It uses every part that reads files or loads code late.

import { createNode } from 'hearsay'
import { serveAgent } from 'hearsay/agent'
import { metricsText } from 'hearsay/health'

async function main() {
  const node = await createNode({ name: 'a', bind: '127.0.0.1:0' })
  await metricsText(node)
  const { url, token } = await serveAgent(node)
  for (const path of ['', 'dashboard.js', 'dashboard.css', 'v1/metrics', 'v1/info']) {
    const response = await fetch(url + path, { headers: { Authorization: `Bearer ${token}` } })
    const text = await response.text()
    if (!response.ok) throw new Error(`/${path} answers ${response.status}: ${text}`)
  }
  await node.leave()
  console.log('served')
}

main()
