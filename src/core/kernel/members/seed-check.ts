// Finds out whether a seed has another label, or our label and another key. It answers no stranger, and a closed connection
// alone shows nothing: other clusters, busy members and proxies close too.
//
// A member refuses another label at once, but judges the key only after further bytes. So the check
// sends the same ping on two streams, and holds back the end of the first. A seed has another key if it
// closes the second stream, keeps the first open, and closes that one when its end arrives.
// A proxy without a target and a member without room close before any byte. To tell another label from them,
// the first stream begins with a pause.
//
// Invariant: the held stream opens first. So a slow process that refuses both closes it first.

import { isLoopbackHost } from '../../base/address.ts'
import type { Command } from '../../contract/io.ts'
import { labelHeader } from '../../wire/label.ts'
import { encodeMessage } from '../../wire/messages.ts'
import { packStream } from '../../wire/stream.ts'
import { dial, end, FIRST_BYTE_MS, limitSilence } from '../port/dialling.ts'
import type { Parts } from '../port/parts.ts'
import { pingMessage } from '../port/views.ts'
import type { Exchange, SeedFinding } from '../tables/open-streams.ts'

const CONNECT_MS = 500
/** A seed may block its event loop for this long. */
const ANSWER_MS = 3000
/** The held stream must outlast the other by this time, which covers a retransmission. */
const MARGIN_MS = 500
/** Before the first byte, except on this machine. */
const PAUSE_MS = 200

/** Calls `report` once. */
export function checkSeed(
  parts: Parts,
  { address: to, tellsLabels = false }: Extract<Command, { kind: 'check-seed' }>,
  report: (finding: SeedFinding) => void,
): void {
  const { exchanges, members, timers, wire } = parts
  const ping = packStream(encodeMessage(pingMessage(members.self, '', 0)), wire, { dialled: true })
  // The label alone also finds a key on one side only. Without a label, the bytes must show that there is none.
  const cut = labelHeader(wire.label).length || ping.length - 1
  const beganMs = parts.now
  const isLocal = isLoopbackHost(to.host)
  const hasProof = tellsLabels || isLocal
  /** What it shows if the seed closes the held stream now. */
  let closing: SeedFinding = 'closed'

  const sendRest = (held: Exchange, finding: SeedFinding) => {
    if (exchanges.find(held.stream) === undefined) return
    send(parts, held, ping.subarray(cut), ANSWER_MS)
    closing = 'other-key'
    if (finding === 'closed') return
    end(parts, held.stream)
    report(finding)
  }
  const sendStart = (held: Exchange) => {
    if (exchanges.find(held.stream) === undefined) return
    // A member also closes a stream whose first byte comes too late.
    if (hasProof && parts.now - beganMs < FIRST_BYTE_MS - MARGIN_MS) closing = 'other-label'
    send(parts, held, ping.subarray(0, cut), 2 * ANSWER_MS)
    const ended = (finding: SeedFinding) => {
      const run = () => sendRest(held, finding)
      if (finding !== 'closed') return run()
      timers.set(`seed-check:${held.stream}`, parts.now + MARGIN_MS, { kind: 'service', run })
    }
    const sendWhole = (whole: Exchange) => send(parts, whole, ping, ANSWER_MS)
    dial(parts, to, { kind: 'seed-check', opened: sendWhole, ended }, ANSWER_MS)
  }
  const opened = (held: Exchange) => {
    const run = () => sendStart(held)
    if (isLocal || !tellsLabels) return run()
    limitSilence(parts, held.stream, 2 * ANSWER_MS)
    timers.set(`seed-check:${held.stream}`, parts.now + PAUSE_MS, { kind: 'service', run })
  }
  const ended = (finding: SeedFinding) => report(finding === 'closed' ? closing : finding)
  dial(parts, to, { kind: 'seed-check', opened, ended }, CONNECT_MS)
}

function send(parts: Parts, { stream }: Exchange, bytes: Uint8Array, withinMs: number): void {
  parts.counters.add('stream_bytes_sent_total', bytes.length)
  parts.effects.push({ kind: 'write', stream, bytes })
  limitSilence(parts, stream, withinMs)
}
