// Tests UDP beside a tunnel: the side that has dialled sends datagrams, and the other returns them. They
// count as lost only after a later round trip over TCP, so a slow process does not look like a firewall.
//
// A check awaits its datagrams, then the pong, then the next round. Invariant: no timer gives a
// verdict; only a returned datagram or a pong does.

import { concat, equalBytes, type Millis } from '../../core/index.ts'
import type { Alarm, Clock } from '../base/clock.ts'
import type { Transport } from '../base/transport.ts'
import type { Tunnel } from './tunnel.ts'

/** All datagrams of a round have returned, some, or none. */
export type UdpVerdict = 'works' | 'lossy' | 'blocked'

interface UdpChecksParts {
  readonly clock: Clock
  readonly transport: Transport
  /** The head start of the datagrams. */
  readonly waitMs: Millis
  readonly tunnels: () => readonly Tunnel[]
  readonly onVerdict: (tunnel: Tunnel, verdict: UdpVerdict) => void
}

interface Check {
  readonly alarm: Alarm
  awaits: 'datagrams' | 'pong' | 'next round'
  returned: number
}

/** A datagram is this mark and the nonce of its tunnel. No packet of memberlist begins so. */
const MARK = Uint8Array.of(0xe7, 0x29)
const DATAGRAMS = 4
const INTERVAL_MS = 5000

export class UdpChecks {
  readonly #parts: UdpChecksParts
  readonly #checks = new Map<Tunnel, Check>()

  constructor(parts: UdpChecksParts) {
    this.#parts = parts
  }

  /** Checks now, and again at intervals until `stop`. */
  start(tunnel: Tunnel): void {
    if (this.#checks.has(tunnel) || !tunnel.isDialled || !tunnel.isUsable) return
    const alarm = this.#parts.clock.alarm(() => this.#advance(tunnel, check))
    const check: Check = { alarm, awaits: 'next round', returned: 0 }
    this.#checks.set(tunnel, check)
    this.#advance(tunnel, check)
  }

  stop(tunnel: Tunnel): void {
    this.#checks.get(tunnel)?.alarm.clear()
    this.#checks.delete(tunnel)
  }

  /** Handles a datagram if it belongs to a check; false if it does not. */
  take(bytes: Uint8Array): boolean {
    if (bytes[0] !== MARK[0] || bytes[1] !== MARK[1]) return false
    const nonce = bytes.subarray(MARK.length)
    const tunnel = this.#parts.tunnels().find((one) => equalBytes(one.nonce, nonce))
    if (tunnel === undefined) return true
    const check = this.#checks.get(tunnel)
    if (!tunnel.isDialled) this.#sendDatagram(tunnel)
    else if (check !== undefined && ++check.returned === DATAGRAMS)
      this.#parts.onVerdict(tunnel, 'works')
    return true
  }

  pongReceived(tunnel: Tunnel): void {
    const check = this.#checks.get(tunnel)
    if (check?.awaits !== 'pong') return
    check.awaits = 'next round'
    this.#parts.onVerdict(tunnel, check.returned === 0 ? 'blocked' : 'lossy')
  }

  #advance(tunnel: Tunnel, check: Check): void {
    const { clock, waitMs } = this.#parts
    if (check.awaits === 'datagrams') {
      check.awaits = 'pong'
      tunnel.send('ping')
      return check.alarm.set(clock.now() + INTERVAL_MS)
    }
    check.awaits = 'datagrams'
    check.returned = 0
    for (let i = 0; i < DATAGRAMS; i++) this.#sendDatagram(tunnel)
    check.alarm.set(clock.now() + waitMs)
  }

  #sendDatagram({ address, nonce }: Tunnel): void {
    this.#parts.transport.send(address, concat(MARK, nonce))
  }
}
