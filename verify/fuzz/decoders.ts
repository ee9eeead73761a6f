// Gives damaged samples of each kind of message straight to its decoder, which must never throw. This is
// many times faster than a cluster, so it tries far more inputs.

import { Random } from 'hearsay/core'
import { withoutAuthor } from '../../src/core/wire/authors.ts'
import { decodeCaseMessage } from '../../src/core/wire/case-messages.ts'
import { decodeEventMessage } from '../../src/core/wire/event-messages.ts'
import { decodeKeyMessage } from '../../src/core/wire/key-messages.ts'
import { decodeGreeting } from '../../src/core/wire/link-messages.ts'
import { decodeOwnMessage } from '../../src/core/wire/own-messages.ts'
import { decodeSerfMessage } from '../../src/core/wire/serf-messages.ts'
import { decodeFilter, decodeKeyRequest, decodeRelay } from '../../src/core/wire/serf-queries.ts'
import { decodeStateMessage } from '../../src/core/wire/state-messages.ts'
import { decodeJoinsHead, decodeTableMessage } from '../../src/core/wire/table-messages.ts'
import { decodeTags } from '../../src/core/wire/tags.ts'
import { decodeTunnelHello } from '../../src/core/wire/tunnel-hello.ts'
import { decodeWitnessMessage } from '../../src/core/wire/witness-messages.ts'
import { decodeMarks } from '../../src/core/wire/write-marks.ts'
import { payloadText } from '../../src/host/base/payload.ts'
import {
  decodeIds,
  decodeReferral,
} from '../../src/host/messaging/large-events/payload-requests.ts'
import { decodeEnvelope } from '../../src/host/messaging/messages/envelope.ts'
import { decodeHeaders } from '../../src/host/messaging/messages/headers.ts'
import { decodeBatch } from '../../src/host/messaging/topics/batch.ts'
import { decodeSequence } from '../../src/host/messaging/topics/sequence.ts'
import { decodeUpdate } from '../../src/host/messaging/topics/update.ts'
import { decodeTunnelMessage } from '../../src/host/network/tunnels/tunnel-messages.ts'
import { decodeLine } from '../../src/host/state/presence/line.ts'
import type { Samples } from './cluster.ts'
import { pick } from './damage.ts'
import { PAYLOAD_ID } from './rare-messages.ts'
import { damageAs } from './taps.ts'

/** Returns an object if it accepts the bytes. */
type Decode = (bytes: Uint8Array) => object | string | undefined

/** Each decoder by its name in the source, with the first words of the kinds that it gets. */
const DECODERS: Readonly<Record<string, readonly [kinds: string, decode: Decode]>> = {
  decodeOwnMessage: ['own', decodeOwnMessage],
  decodeEventMessage: ['own', decodeEventMessage],
  decodeCaseMessage: ['own', decodeCaseMessage],
  decodeKeyMessage: ['own', decodeKeyMessage],
  decodeGreeting: ['own', decodeGreeting],
  decodeStateMessage: ['own', decodeStateMessage],
  decodeJoinsHead: ['own', decodeJoinsHead],
  decodeTableMessage: ['own', decodeTableMessage],
  decodeTunnelHello: ['own', decodeTunnelHello],
  decodeWitnessMessage: ['own', decodeWitnessMessage],
  decodeSerfMessage: ['user', decodeSerfMessage],
  decodeRelay: ['user 9', decodeRelay],
  decodeFilter: ['serf filter', decodeFilter],
  decodeKeyRequest: ['serf key', decodeKeyRequest],
  decodeTags: ['meta', decodeTags],
  decodeTunnelMessage: ['tunnel', decodeTunnelMessage],
  decodeEnvelope: ['link', decodeEnvelope],
  decodeUpdate: ['link 6', (bytes) => decodeUpdate(bytes.subarray(1))],
  decodeHeaders: ['link 8', decodeHeaders],
  decodeSequence: ['link 10', decodeSequence],
  decodeMarks: ['link 18', (bytes) => decodeMarks('a', bytes.subarray(1))],
  decodeBatch: ['event hearsay:topics', decodeBatch],
  decodeLine: ['value hearsay.presence', (bytes) => decodeLine(payloadText(bytes))],
  decodeIds: ['referral', (bytes) => decodeIds(payloadText(bytes))],
  decodeReferral: ['referral', (bytes) => decodeReferral(PAYLOAD_ID, bytes)],
}

export interface DecoderFigures {
  /** The decoders that have accepted a damaged message, and the kinds of these messages. */
  readonly accepted: ReadonlySet<string>
  readonly problems: readonly string[]
}

export function fuzzDecoders(seed: number, samples: Samples, inputs: number): DecoderFigures {
  const random = new Random(seed)
  const accepted = new Set<string>()
  const problemByDecoder = new Map<string, string>()
  const kinds = [...samples].filter(([kind]) => decodersOf(kind).length > 0)
  for (const [kind, messages] of kinds) {
    const decoders = decodersOf(kind)
    for (let count = 0; count < inputs / kinds.length; count++) {
      let bytes = withoutAuthor(pick(random, messages))
      do bytes = damageAs(kind, bytes, random)
      while (random.chance(0.5))
      for (const [name, [, decode]] of decoders) {
        try {
          if (typeof decode(bytes) === 'object') accepted.add(name).add(kind)
        } catch (error) {
          const input = Buffer.from(bytes).toString('hex')
          problemByDecoder.set(name, `${name} threw ${(error as Error).stack}\n  input ${input}`)
        }
      }
    }
  }
  return { accepted, problems: [...problemByDecoder.values()] }
}

export function decodersOf(kind: string) {
  return Object.entries(DECODERS).filter(([, [kinds]]) => `${kind} `.startsWith(`${kinds} `))
}
