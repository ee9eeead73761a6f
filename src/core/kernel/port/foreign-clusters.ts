// The log lines and errors about nodes of another cluster: another label, another key, or a key on
// one side only. They are as exact as the bytes allow, since this is the first mistake of nearly
// every set-up. Each line names the side where the remedy is.

import { type Address, isLoopbackHost } from '../../base/address.ts'
import type { KeyTrouble } from '../../wire/key-mismatch.ts'
import type { Unpacked } from '../../wire/packet.ts'
import type { WireSettings } from '../../wire/settings.ts'
import { log, type Port } from './parts.ts'

/** Logs a refused datagram if it seems to come from another cluster. */
export function logForeign(
  parts: Port,
  from: Address,
  { foreignLabel, keyTrouble }: Pick<Unpacked, 'foreignLabel' | 'keyTrouble'>,
): void {
  if (foreignLabel !== undefined) {
    const fields = { from: from.toString(), label: foreignLabel }
    return log(parts, 'warn', 'packet:label', `dropped a packet of ${OTHER_LABEL}`, fields)
  }
  if (keyTrouble === undefined) return
  const text = keyTrouble === 'none-here' ? MAYBE_SEALED : KEY_TEXT[keyTrouble]
  const line = `dropped a packet: ${text}`
  log(parts, 'warn', `packet:${keyTrouble}`, line, { from: from.toString() })
}

/** Whether both nodes stay on this machine, where several projects share the ports. */
export function isLocalTrial({ config }: Port, peer: Address): boolean {
  return isLoopbackHost(config.advertise.host) && isLoopbackHost(peer.host)
}

const OTHER_PROJECT_EVERY_MS = 3_600_000

/** Another project dials our port for as long as it runs. A rare line still shows a misspelt label. */
export function logOtherProject(parts: Port, fields: Readonly<Record<string, string>>): void {
  if (parts.logGate.open('other-project', parts.now, OTHER_PROJECT_EVERY_MS) === undefined) return
  const text = `closed a stream of ${OTHER_LABEL}; this is normal if several projects run on this machine`
  log(parts, 'warn', 'stream:label', text, fields)
}

/** Says why we closed a stream that another node opened. */
export function closedText(reason: string, keyTrouble: KeyTrouble | undefined): string {
  if (reason === 'label') return `closed a stream of ${OTHER_LABEL}`
  if (keyTrouble !== undefined) return `closed a stream: ${KEY_TEXT[keyTrouble]}`
  return 'closed a stream that could not be read'
}

/** Says why a stream that we opened got no answer, as far as our own settings show it. */
export function silenceText({ label: ourLabel, keyring }: WireSettings): string {
  const label = ourLabel !== '' ? 'its label differs' : 'it has a label, and this node has none'
  const key =
    keyring?.primary !== undefined
      ? 'its key differs, or it has none'
      : 'it has a key, and this node has none'
  return `it closed the connection without an answer: ${label}, or ${key}, or it is overloaded`
}

/** Says why we cannot decrypt an answer. */
export function answerText(keyTrouble: KeyTrouble): string {
  return KEY_TEXT[keyTrouble]
}

const TLS_HANDSHAKE = 0x16

/** Whether a stream begins like an HTTP method, the preface of HTTP/2, or TLS. No message of gossip does. */
export function beginsHttp(firstByte = 0): boolean {
  return firstByte === TLS_HANDSHAKE || 'CDGHOPT'.includes(String.fromCharCode(firstByte))
}

export const HTTP_TEXT =
  'closed what looks like an HTTP or HTTPS request: this is the gossip port; point scrapes and health checks at the HTTP port'

const OTHER_LABEL = 'another cluster: its label differs from that of this node'

/** A datagram has no header that distinguishes an encrypted one from junk. */
const MAYBE_SEALED = 'it is invalid; it may be encrypted, and this node has no key'

const KEY_TEXT: Readonly<Record<KeyTrouble, string>> = {
  'none-there':
    'it is not encrypted, but this node expects encryption; the sender seems to have no key',
  'none-here': 'it is encrypted, and this node has no key',
  other: 'no key of this node can decrypt it; the sender seems to have another key',
  'not-gossip': 'it is not gossip, neither encrypted nor plaintext',
}
