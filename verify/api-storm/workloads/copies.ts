// Checks the limit on copies of a large payload. After the faults it sends one payload at a time,
// and reads how many bytes each member has written to its streams.

import type { Node } from 'hearsay'
import { pick } from '../plan.ts'
import { type MakeWorkload, type Run, serves } from '../world.ts'

/** More than all other workloads send meanwhile. */
const PAYLOAD = new Uint8Array(100_000)
/** Ends before the next round of calls. */
const MEASURED_MS = 900

const SEND: Readonly<Record<string, (node: Node) => Promise<unknown>>> = {
  'measured sendAll': (node) => node.channel('copies').sendAll(PAYLOAD),
  'measured publish': (node) => node.topic('copies').publish(PAYLOAD),
  'measured broadcast': (node) => node.broadcast('copies', PAYLOAD),
}

const sentBytes = ({ node }: Run) => node.metrics().tcp_bytes_sent_total ?? Number.NaN

export const copies: MakeWorkload = (world, random) => {
  const { hasTinyLimits, payloadCopies } = world.plan
  let hasSubscribers = false
  return {
    start() {},
    act(run) {
      if (payloadCopies === undefined || hasTinyLimits || world.nowMs < world.recoveredMs) return
      // Among busy processes, one transfer would last into the measurement of the next.
      if (world.slackMs > 0) return
      // An earlier subscription would keep all links busy during the faults.
      if (!hasSubscribers) {
        hasSubscribers = true
        for (const one of world.active.filter(serves))
          world.call(one, 'subscribe', () => one.node.topic('copies').subscribe(() => {}))
        return
      }
      // A member sends one more copy for each worker that reaches no relay.
      const workers = world.active.filter(({ role }) => role === 'worker').length
      world.judge('copies are limited')
      const before = new Map(world.active.map((member) => [member, sentBytes(member)]))
      const [what, send] = pick(random, Object.entries(SEND))
      const call = world.call(run, what, () => send(run.node))
      world.cluster.after(MEASURED_MS, () => {
        for (const [member, bytes] of before) {
          const count = Math.floor((sentBytes(member) - bytes) / PAYLOAD.length)
          if (count > 0 && member !== run) world.count('relayed payload')
          if (count <= payloadCopies + workers) continue
          world.report('copies', call, `makes ${member.id} send ${count} copies`)
        }
      })
    },
    check() {},
  }
}
