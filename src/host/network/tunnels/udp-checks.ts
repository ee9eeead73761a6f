// Tests UDP beside a tunnel: the side that has dialled sends datagrams, and the other returns them. They
// count as lost only after later round trips over TCP, during which no datagrams waited for either side. So a
// paused process, a queue in its socket, or an overflow of that queue does not look like a firewall.
//
// An attempt awaits its datagrams, then the pong. A round repeats attempts until it has a verdict.
// Invariant: no timer gives a verdict; only a returned datagram or a pong does.

import { concat, equalBytes, type Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import type { Transport } from '../../base/transport.ts'
import type { Tunnel } from './tunnel.ts'

/** All datagrams of an attempt have returned, some, or none. With `overrun`, a backlog may be the cause. */
export type UdpVerdict = 'works' | 'lossy' | 'blocked' | 'overrun'

interface UdpChecksParts {
  readonly clock: Clock
  readonly transport: Transport
  /** The head start of the datagrams. */
  readonly waitMs: Millis
  readonly hasBacklog: () => boolean
  /** Whether no datagram at all has arrived for a while. */
  readonly isUdpSilent: () => boolean
  readonly tunnels: () => readonly Tunnel[]
  readonly onVerdict: (tunnel: Tunnel, verdict: UdpVerdict) => void
}

interface Check {
  readonly alarm: Alarm
  awaits: 'datagrams' | 'pong' | 'next round'
  roundMs: Millis
  attempts: number
  returned: number
  /** Attempts in a row whose datagrams no backlog can have delayed. */
  losses: number
}

/** A datagram is this prefix and the nonce of its tunnel. No packet of memberlist begins so. */
const PREFIX = Uint8Array.of(0xe7, 0x29)
const DATAGRAMS = 4
const INTERVAL_MS = 5000
/** After so long, datagrams behind a backlog are as good as lost. */
const OVERRUN_MS = 2000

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
    const check: Check = {
      alarm,
      awaits: 'next round',
      roundMs: 0,
      attempts: 0,
      returned: 0,
      losses: 0,
    }
    this.#checks.set(tunnel, check)
    this.#advance(tunnel, check)
  }

  stop(tunnel: Tunnel): void {
    this.#checks.get(tunnel)?.alarm.clear()
    this.#checks.delete(tunnel)
  }

  /** Handles a datagram if it belongs to a check; false if it does not. */
  take(bytes: Uint8Array): boolean {
    if (bytes[0] !== PREFIX[0] || bytes[1] !== PREFIX[1]) return false
    const nonce = bytes.subarray(PREFIX.length)
    const tunnel = this.#parts.tunnels().find((one) => equalBytes(one.nonce, nonce))
    if (tunnel === undefined) return true
    const check = this.#checks.get(tunnel)
    if (!tunnel.isDialled) this.#sendDatagram(tunnel)
    else if (check !== undefined && ++check.returned === DATAGRAMS)
      this.#parts.onVerdict(tunnel, 'works')
    return true
  }

  pongReceived(tunnel: Tunnel, peerHasBacklog: boolean): void {
    const check = this.#checks.get(tunnel)
    if (check?.awaits !== 'pong') return
    check.losses = peerHasBacklog || this.#parts.hasBacklog() ? 0 : check.losses + 1
    const verdict = this.#judge(tunnel, check)
    if (verdict === undefined) return this.#attempt(tunnel, check)
    check.awaits = 'next round'
    this.#parts.onVerdict(tunnel, verdict)
  }

  #judge(tunnel: Tunnel, { attempts, losses, returned, roundMs }: Check): UdpVerdict | undefined {
    const { clock, isUdpSilent } = this.#parts
    if (returned > 0) return 'lossy'
    // A busy process may answer a ping before it reads its datagrams, so one loss needs further evidence.
    // Silence is such evidence only before the tunnel carries the packets.
    const isSilent = attempts === 1 && !tunnel.hasBroughtPackets && isUdpSilent()
    if (losses >= (isSilent ? 1 : 2)) return 'blocked'
    return losses === 0 && clock.now() - roundMs >= OVERRUN_MS ? 'overrun' : undefined
  }

  #advance(tunnel: Tunnel, check: Check): void {
    const { clock } = this.#parts
    if (check.awaits === 'datagrams') {
      check.awaits = 'pong'
      tunnel.send('ping')
      return check.alarm.set(clock.now() + INTERVAL_MS)
    }
    // Further datagrams would only add to the backlog that this tunnel relieves.
    const { reliefUntilMs = 0 } = tunnel
    if (clock.now() < reliefUntilMs) return check.alarm.set(reliefUntilMs)
    check.roundMs = clock.now()
    check.returned = 0
    check.losses = 0
    this.#attempt(tunnel, check)
  }

  #attempt(tunnel: Tunnel, check: Check): void {
    const { clock, waitMs } = this.#parts
    check.awaits = 'datagrams'
    check.attempts++
    for (let i = 0; i < DATAGRAMS; i++) this.#sendDatagram(tunnel)
    check.alarm.set(clock.now() + waitMs)
  }

  #sendDatagram({ address, nonce }: Tunnel): void {
    this.#parts.transport.send(address, concat(PREFIX, nonce))
  }
}
