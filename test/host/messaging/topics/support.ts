// A virtual cluster that records the messages and gaps of each subscriber.

import { simCluster } from '../../../../src/testing/index.ts'

export async function start(settings: Parameters<typeof simCluster>[0]) {
  const cluster = await simCluster(settings)
  /** Resolves with a list that gets the texts without their padding, and the gaps. */
  const listen = async (name: string, ...topics: string[]) => {
    const heard: string[] = []
    const node = cluster.node(name)
    node.on('gap', (gap) => heard.push(`gap in ${gap.topics ?? 'events'}`))
    const subscribe = (topic: string) =>
      node.topic(topic).subscribe(({ text }) => heard.push(text.trimEnd()))
    await cluster.complete(Promise.all(topics.map(subscribe)))
    return heard
  }
  const metric = (name: string, key: string) => cluster.node(name).metrics()[key] ?? 0
  return Object.assign(cluster, { listen, metric })
}
