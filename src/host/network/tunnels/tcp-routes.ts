// Remembers the addresses whose packets must go by TCP, and logs the changes.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { Address, AddressKey, Config } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import { adviceBetween } from '../../base/address-families.ts'
import type { Clock } from '../../base/clock.ts'
import { mayWarn } from '../../base/warning-limit.ts'
import type { TunnelPeers } from './tunnel-peers.ts'

/** UDP does not get through, or the member has asked for TCP. */
type TcpCause = 'blocked' | 'chosen'

interface TcpRoutesParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly peers: TunnelPeers
}

const LINES = {
  blocked: ['warn', 'UDP to a member does not get through, so its packets go by TCP'],
  chosen: ['info', 'packets to a member go by TCP, as it has asked'],
  backlog: [
    'info',
    'packets to a member go by TCP for a while, since datagrams are read too slowly',
  ],
  udp: ['info', 'packets to a member go by UDP again'],
} as const
const OPEN_UDP = 'open the port for UDP, or set tcpOnly'
/** A firewall affects many members at once. Further lines within this time have the level debug. */
const QUIET_MS = 10_000

export class TcpRoutes {
  readonly #parts: TcpRoutesParts
  readonly #causes: BoundedMap<AddressKey, TcpCause>
  #datagramMs = Number.NEGATIVE_INFINITY
  /** No datagram arrives at all. Finding that out for each member would take a probe for each. */
  #isAllBlocked = false

  constructor(parts: TcpRoutesParts) {
    this.#parts = parts
    this.#causes = new BoundedMap(parts.config.membersMax)
  }

  /** Whether no datagram has arrived for longer than a probe takes. */
  get isUdpSilent(): boolean {
    const { clock, config } = this.#parts
    return clock.now() - this.#datagramMs > config.probeIntervalMs + config.probeTimeoutMs
  }

  causeOf({ key }: Address): TcpCause | undefined {
    return this.#causes.get(key) ?? (this.#isAllBlocked ? 'blocked' : undefined)
  }

  datagramArrived(): void {
    this.#datagramMs = this.#parts.clock.now()
    this.#isAllBlocked = false
  }

  useTcp(address: Address, cause: TcpCause): void {
    if (this.#causes.get(address.key) === cause) return
    this.#causes.set(address.key, cause)
    if (cause === 'blocked' && this.isUdpSilent) this.#isAllBlocked = true
    this.log(cause, address)
  }

  useUdp(address: Address): void {
    if (this.#causes.delete(address.key)) this.log('udp', address)
  }

  log(line: keyof typeof LINES, address: Address): void {
    const { clock, config, logger, peers } = this.#parts
    const [level, fact] = LINES[line]
    const text =
      line === 'blocked' ? `${fact}; ${adviceBetween(config.advertise, address, OPEN_UDP)}` : fact
    const isQuiet = !mayWarn(logger, text, '', clock.now(), QUIET_MS)
    logger[isQuiet ? 'debug' : level](
      { name: peers.at(address)?.name, address: String(address) },
      text,
    )
  }
}
