// Samples of the messages that the small cluster of `cluster.ts` does not send in every run.

import { encodeCaseReply, encodeCaseRequest } from '../../src/core/wire/case-messages.ts'
import { encodeReceipt, encodeRequest, encodeSummary } from '../../src/core/wire/event-messages.ts'
import { encodeMissing, type NodeState } from '../../src/core/wire/index.ts'
import { encodeRelay } from '../../src/core/wire/serf-queries.ts'
import { encodeJoinsHead, encodeTableMessage } from '../../src/core/wire/table-messages.ts'
import { encodeWitnessMessage } from '../../src/core/wire/witness-messages.ts'
import { encodeReferral } from '../../src/host/messaging/large-events/payload-requests.ts'
import { encodeEnvelope, KIND } from '../../src/host/messaging/messages/envelope.ts'
import { decodeTunnelMessage } from '../../src/host/network/tunnels/tunnel-messages.ts'
import { kindOfUserMessage } from './taps.ts'

type Sample = readonly [kind: string, bytes: Uint8Array]

export const PAYLOAD_ID = '0'.repeat(16)

const NAME = new TextEncoder().encode('n1')
const ip = Uint8Array.of(10, 0, 0, 1)
const member: NodeState = {
  ...{ name: 'n1', addr: ip, port: 7946, incarnation: 1, state: 0 },
  ...{ meta: new Uint8Array(0), vsn: Uint8Array.of(1, 5, 2, 0, 0, 0) },
}
const missed = { author: 'n1', generation: 1, withinMs: 1000, missing: [{ from: 1, to: 3 }] }
const latin1 = (text: string) => Buffer.from(text, 'latin1')

const USER_MESSAGES = [
  encodeTableMessage({ kind: 'digest', checksums: [1, 2] }),
  encodeTableMessage({ kind: 'wanted', checksums: [1] }),
  encodeTableMessage({ kind: 'referral', member }),
  encodeJoinsHead(1),
  encodeCaseRequest({ id: 1, about: 'n1' }),
  encodeCaseReply(
    { id: 1, entries: [{ type: 1, ageMs: 5, by: 'n2', numbers: [1], names: ['n3'] }] },
    1000,
  ),
  encodeWitnessMessage({ kind: 'request', seqNo: 1, incarnation: 1, node: 'n1' }),
  encodeWitnessMessage({ kind: 'refused', seqNo: 1, incarnation: 1, node: 'n1' }),
  encodeWitnessMessage({ kind: 'list', crashes: [{ position: 1, incarnation: 1, accuser: 2 }] }),
  encodeSummary({ kind: 'summary', salt: 1, sums: new Uint8Array(256) }),
  encodeRequest([missed], 1000, { byTcp: true }) ?? [],
  encodeReceipt({ author: 'n1', generation: 1, held: [{ from: 1, to: 2 }] }),
  encodeMissing(['n9'], 1000),
  encodeRelay({ ip, port: 7946, name: 'n1', inner: Uint8Array.of(5, 0x80) }),
].flat()

const TUNNEL_MESSAGES = Array.from({ length: 256 }, (_, kind) =>
  Uint8Array.of(kind, 0, 0, 0, 1, ...NAME),
).filter(decodeTunnelMessage)

export const RARE_MESSAGES: readonly Sample[] = [
  ...USER_MESSAGES.map((bytes): Sample => [kindOfUserMessage(bytes), bytes]),
  ...TUNNEL_MESSAGES.map((bytes): Sample => [`tunnel ${bytes[0]}`, bytes]),
  ...Object.values(KIND).map(
    (kind): Sample => [
      `link ${kind}`,
      encodeEnvelope({ kind, number: 1, name: 'narrow', payload: NAME }).head.slice(),
    ],
  ),
  ['referral', encodeReferral(PAYLOAD_ID, ['n1', 'n2'])],
  ['serf filter names', latin1('\x00\x92\xa2n1\xa2n2')],
  ['serf filter tag', latin1('\x01\x82\xa3Tag\xa4role\xa4Expr\xa3w.*')],
  ['serf key', latin1(`\x07\x81\xa3Key\xb0${'k'.repeat(16)}`)],
]
