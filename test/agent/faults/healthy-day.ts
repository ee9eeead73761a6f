// A busy service without a lasting fault: rolling deployments, autoscaling, a cron pod each minute, contended
// locks, a leader with a standby, and one error of each kind. n1 stays, as an agent does.

import type { Node } from '../../../src/host/index.ts'
import { ignore, type Play, type Stage } from './stage.ts'

const STEPS_PER_DEPLOYMENT = 30
const numbers = { codec: { encode: (value: number) => Uint8Array.of(value), decode: readByte } }

function readByte(bytes: Uint8Array): number {
  if (bytes.length !== 1) throw new Error('one byte expected')
  return bytes[0] as number
}

function failAtZero({ value }: { readonly value: number }): string {
  if (value === 0) throw new Error('a rare error')
  return ''
}

function serve(node: Node): Node {
  node.onRequest('price', ({ text }) => failAtZero({ value: Number(text) }))
  node.topic('orders', numbers).subscribe(failAtZero).catch(ignore)
  node.topic('clicks', { receipts: false }).subscribe(ignore).catch(ignore)
  node.channel('cache').on(ignore)
  node.presence('hall').track(node.name)
  node.singleton('mailer', ignore, { quorum: 'majority' })
  node.acquire('leader', { timeoutMs: Number.POSITIVE_INFINITY }).catch(ignore)
  return node
}

function work(node: Node, at: number, sleep: Stage['sleep']): Promise<unknown> {
  return Promise.allSettled([
    ...[1, 2, 3].map((value) => node.request({}, 'price', String(value))),
    ...[1, 2, 3].map((value) => node.topic('orders', numbers).publish(value)),
    node.topic('clicks', { receipts: false }).publish(''),
    node.channel('cache').sendAll(''),
    node.broadcast('invalidate', ''),
    node.state.map('carts').set(node.name, at, { acks: 'majority' }),
    node.lock('stock', () => sleep(500)),
    node.lock('stock', () => sleep(500), { timeoutMs: 200 }),
    node.lock('stock', () => sleep(500), { timeoutMs: 0 }),
  ])
}

export function healthyDay({ cluster, n1, n2, n3, sleep }: Stage): Play {
  const pods = [n2, n3].map(serve)
  let count = 0
  const scaleUp = async () => {
    const pod = serve(cluster.start(`pod-${++count}`))
    await pod.ready()
    pods.push(pod)
  }
  const scaleDown = () => pods.shift()?.leave()
  const runCronPod = async (at: number) => {
    const pod = cluster.start(`cron-${at}`)
    await pod.once(`report ${at}`, () => work(pod, at, sleep), { ttlMs: 3_600_000 })
    await pod.leave()
  }
  const makeRareErrors = () =>
    Promise.allSettled([
      n1.topic('orders', { ...numbers, receipts: false }).publish(0),
      n1.topic('orders', { receipts: false }).publish('text'),
      n1.state.map('carts').set('ann', 'x'.repeat(70_000)),
      pods[0]?.request({}, 'price', '0'),
    ])
  return {
    step(at) {
      const phase = at % STEPS_PER_DEPLOYMENT
      const changes = [
        [2, 3, 5, 12, 14].includes(phase) && scaleUp(),
        [4, 6, 7, 24, 25].includes(phase) && scaleDown(),
        at % 6 === 1 && runCronPod(at),
        at === 20 && makeRareErrors(),
      ]
      return Promise.all([...changes, ...pods.map((pod) => work(pod, at, sleep))])
    },
  }
}
