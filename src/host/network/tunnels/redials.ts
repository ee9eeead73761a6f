// Replaces silent tunnels of a node with `tcpOnly`. A proxy can forget all connections without a reset, and
// the node must refute its suspicion long before they time out. So a missed ping leads to a ping in every
// tunnel, and silence to a new dial. The pool prefers the new tunnel once it opens, and the old one ends in
// good order, so a member that was only paused loses no packet. Leaves keep their own tunnels (outbound-mode.ts).

import type { Config, Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelPeers } from './tunnel-peers.ts'
import type { TunnelPool } from './tunnel-pool.ts'

interface RedialsParts {
  readonly clock: Clock
  readonly config: Config
  readonly peers: TunnelPeers
  readonly pool: TunnelPool
  readonly silenceMs: () => Millis
}

export class Redials {
  readonly #parts: RedialsParts
  readonly #alarm: Alarm
  #isWaiting = false

  constructor(parts: RedialsParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#dialSilent())
  }

  pingMissed(): void {
    const { config, pool } = this.#parts
    if (!config.tcpOnly) return
    const tunnels = pool.all.filter((tunnel) => this.#isReplaceable(tunnel))
    for (const tunnel of tunnels) if (tunnel.pingedMs === undefined) tunnel.ping()
    if (!this.#isWaiting) this.#wait()
  }

  stop(): void {
    this.#alarm.clear()
  }

  #wait(): void {
    const { clock, config } = this.#parts
    this.#isWaiting = true
    this.#alarm.set(clock.now() + config.probeTimeoutMs)
  }

  /** Dials again until a tunnel answers, is replaced or times out: the outage may still last. */
  #dialSilent(): void {
    const { clock, pool, silenceMs } = this.#parts
    const silent = pool.all.filter((one) => one.pingedMs !== undefined && this.#isReplaceable(one))
    const opening = pool.all.filter(({ state }) => state === 'connecting' || state === 'greeting')
    for (const { address, pingedMs = 0 } of silent) {
      const isDue = clock.now() >= pingedMs + silenceMs()
      if (isDue && !opening.some((one) => one.address.equals(address))) pool.dial(address)
    }
    this.#isWaiting = false
    if (silent.length > 0) this.#wait()
  }

  #isReplaceable(tunnel: Tunnel): boolean {
    const { peers, pool } = this.#parts
    const { address, isPinned, isUsable } = tunnel
    return isUsable && !isPinned && pool.find(address) === tunnel && !peers.isLeaf(address)
  }
}
