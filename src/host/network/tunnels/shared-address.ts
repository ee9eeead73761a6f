// The side of a leaf whose advertised address another leaf has too, as containers on different hosts often do.
// Members tell leaves apart by address, but dial none. So the later leaf advertises another port.
//
// With two names, both then work. With one name, the move turns two processes that members took for one into a
// conflict of names, which the core judges and `ready()` awaits. Until a member has found out whether the earlier
// leaf still runs (leaf-tunnels.ts), and until the core has seen the move, this node is not ready either.

import { Address, type Config, type Millis, Random } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import { show } from '../../base/arguments.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { payloadText } from '../../base/payload.ts'
import { CONTEST_SHARE, NAME_READ_BYTES_MAX } from './leaf-tunnels.ts'
import type { Tunnel } from './tunnel.ts'
import type { TunnelMessage } from './tunnel-messages.ts'

interface SharedAddressParts {
  readonly clock: Clock
  readonly config: Config
  readonly logger: Logger
  readonly ownAddress: () => Address
  /** Whether anything keeps this node from being ready, such as a conflict of names. */
  readonly hasObstacle: () => boolean
  readonly move: (address: Address) => void
  /** Gives the reason why this node is not ready, or withdraws it. */
  readonly onProblem: (problem: string | undefined) => void
}

/** The ports that no service registers. */
const FIRST_PORT = 49_152
const PORTS = 16_384
/** Members move a name within two probe timeouts, and the core learns of it in the third. */
const MOVE_TIMEOUTS = 3

export class SharedAddress {
  /** The address that this node has given up. A packet to it would return here, as if from the other leaf. */
  former: Address | undefined
  readonly #parts: SharedAddressParts
  readonly #alarm: Alarm
  readonly #random: Random
  #untilMs = 0
  #lacksName = false

  constructor(parts: SharedAddressParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => parts.onProblem(undefined))
    this.#random = new Random(parts.clock.seed())
  }

  /** Whether a namesake still has the name. Members know a link only by its name, so this node must open none. */
  get lacksName(): boolean {
    this.#lacksName &&= this.#parts.hasObstacle()
    return this.#lacksName
  }

  onMessage(tunnel: Tunnel, { kind, body }: TunnelMessage): void {
    // After a move, the tunnels from the former address are ending.
    if (!tunnel.isPinned || !tunnel.isDialled || tunnel.isEnding) return
    if (kind === 'address-contested') this.#wait(this.#parts.config.probeTimeoutMs * CONTEST_SHARE)
    else if (kind === 'address-taken')
      this.#move(payloadText(body.subarray(0, NAME_READ_BYTES_MAX)))
  }

  stop(): void {
    this.#alarm.clear()
  }

  #move(holder: string): void {
    const { config, logger, move, ownAddress } = this.#parts
    this.former = ownAddress()
    const address = new Address(this.former.ip, FIRST_PORT + this.#random.below(PORTS))
    const fields = { address: String(this.former), advertise: String(address) }
    this.#lacksName = holder === config.name
    const text = this.#lacksName
      ? `another worker has the same name ${show(holder)} and the same address, so this one is not ready while it runs; give each its own name`
      : `the worker ${show(holder)} has the same address, so this one advertises another port; to avoid the delay, give each its own advertise`
    logger.warn(fields, text)
    this.#wait(config.probeTimeoutMs * MOVE_TIMEOUTS)
    move(address)
  }

  #wait(ms: Millis): void {
    const { clock, onProblem, ownAddress } = this.#parts
    this.#untilMs = Math.max(this.#untilMs, clock.now() + ms)
    this.#alarm.set(this.#untilMs)
    onProblem(`another worker may have the address ${ownAddress()}; give each its own advertise`)
  }
}
