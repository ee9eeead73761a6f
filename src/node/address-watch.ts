// Keeps the advertised address up to date while the node runs. A machine may change its address, or
// get its first one late. So its interfaces are checked regularly, and a configured name is
// resolved again. A configured IP address never changes.

import { Address } from '../core/index.ts'
import type { Alarm, Clock, Logger, ToldAddress } from '../host/index.ts'
import { ipKind, parseIp } from './address-text.ts'
import { type Advertised, advertiseConfigured, type Families } from './advertise.ts'
import { type MachineAddress, machineAddresses, tableFingerprint } from './interfaces.ts'
import { type NameService, systemNames } from './names.ts'
import { isLoopback } from './own-names.ts'
import { addressTowards, type SourceOf, systemSourceOf } from './route.ts'

const LOOK_MS = 5_000
/** A check takes at most one part in so many of the node's time, even with many interfaces. */
const CHECK_SHARE = 2_000
/** The interval while others cannot reach us, and while a change waits for its confirmation. */
const CHECK_SOON_MS = 1_000
/** A configured name is resolved again after so many checks. */
const CHECKS_PER_NAME = 6

export interface AddressWatchParts {
  /** The configured address or name; without it, one is chosen. */
  readonly host?: string | undefined
  readonly port?: number | undefined
  readonly bound: Address
  readonly families: Families
  readonly clock: Clock
  readonly logger: Logger | undefined
  /** Reads the state of the machine; tests replace it. */
  readonly machine?: Machine | undefined
}

export interface Machine {
  /** Changes whenever an address of the machine changes. */
  readonly fingerprint: () => string
  readonly addresses: () => readonly MachineAddress[]
  readonly names: NameService
  readonly sourceOf: SourceOf
}

/** Finds the address to advertise. Throws `HEARSAY_CONFIG` if the configured one is wrong. */
export async function findAddress(parts: AddressWatchParts): Promise<AddressWatch> {
  const machine = parts.machine ?? {
    fingerprint: tableFingerprint,
    addresses: machineAddresses,
    names: systemNames(),
    sourceOf: systemSourceOf,
  }
  const fingerprint = machine.fingerprint()
  const told = await adviseAgain({ ...parts, machine })
  return new AddressWatch({ ...parts, machine }, told, fingerprint)
}

type Parts = AddressWatchParts & { readonly machine: Machine }

function adviseAgain(parts: Parts, present?: Address): Promise<Advertised> {
  const { host, port, bound, families, machine } = parts
  const { names, addresses } = machine
  return advertiseConfigured(host, port, bound, { families, names, addresses, present })
}

export class AddressWatch implements ToldAddress {
  readonly #parts: Parts
  readonly #alarm: Alarm
  #advertised: Advertised
  #fingerprint: string
  #own: ReadonlySet<string> = new Set()
  /** The new address that the last check found, if the next check has to confirm it. */
  #expected: Address | undefined
  /** The seeds whose route decides. */
  #seeds: readonly Address[] = []
  #isFailing = false
  #looks = 0
  #lookMs = LOOK_MS
  #moved: ((address: Address) => void) | undefined

  constructor(parts: Parts, told: Advertised, fingerprint: string) {
    this.#parts = parts
    this.#advertised = told
    this.#fingerprint = fingerprint
    this.#alarm = parts.clock.alarm(() => void this.#check())
    this.#noteOwn()
    this.#logChange(told)
  }

  get address(): Address {
    return this.#advertised.address
  }

  get reason(): string {
    return (
      this.#advertised.reason ??
      (this.#parts.host === undefined ? 'the bound address' : 'configured')
    )
  }

  /** Tells whether dialling an address would reach this node itself. */
  leadsHere(address: Address): boolean {
    const { bound } = this.#parts
    if (address.port !== bound.port) return false
    if (ipKind(bound.ip) !== 'unspecified') return address.equals(bound)
    return isLoopback(address.ip) || this.#own.has(address.host)
  }

  /** Advertises the address of the route to these seeds, unless one is configured or earlier seeds have decided. */
  async followRoute(seeds: readonly Address[]): Promise<void> {
    const { bound, host } = this.#parts
    if (host !== undefined || ipKind(bound.ip) !== 'unspecified' || this.#seeds.length > 0) return
    // If the interfaces cannot be read, the regular check logs that.
    const found = await this.#towards(seeds).catch(() => undefined)
    if (found === undefined || this.#seeds.length > 0) return
    this.#seeds = seeds
    this.#adopt(found)
  }

  async #towards(seeds: readonly Address[]): Promise<Advertised | undefined> {
    const { bound, families, machine } = this.#parts
    const usable = seeds.filter(
      ({ ip, isIpv4 }) => !isLoopback(ip) && (isIpv4 ? families.ipv4 : families.ipv6),
    )
    if (usable.length === 0) return undefined
    const found = await addressTowards(usable, {
      addresses: machine.addresses(),
      sourceOf: machine.sourceOf,
      prefersIpv6: !bound.isIpv4,
    })
    if (found === undefined) return undefined
    const reason = `${found.name}, the interface of the route to the seeds`
    return {
      address: new Address(found.ip, this.address.port),
      reason,
      warning: undefined,
      isRouted: true,
    }
  }

  start(moved: (address: Address) => void): void {
    this.#moved = moved
    const { host, bound } = this.#parts
    const isFixed = host === undefined ? ipKind(bound.ip) !== 'unspecified' : parseIp(host)
    if (!isFixed) this.#checkLater()
  }

  stop(): void {
    this.#moved = undefined
    this.#alarm.clear()
  }

  #checkLater(): void {
    const { clock } = this.#parts
    const isUrgent = this.#expected !== undefined || isLoopback(this.address.ip)
    const waitMs = isUrgent ? CHECK_SOON_MS : this.#lookMs
    if (this.#moved !== undefined) this.#alarm.set(clock.now() + waitMs)
  }

  /** A failed check keeps the address. Of several failures in a row, only the first is logged. */
  async #check(): Promise<void> {
    try {
      await this.#compare()
      this.#isFailing = false
    } catch (error) {
      const fields = { advertise: String(this.address), reason: String(error) }
      const text = 'cannot check whether the address has changed; keeps it and tries again'
      if (!this.#isFailing) this.#parts.logger?.warn(fields, text)
      this.#isFailing = true
    }
    this.#checkLater()
  }

  async #compare(): Promise<void> {
    const { host, machine, clock } = this.#parts
    const beganMs = clock.now()
    const fingerprint = machine.fingerprint()
    this.#lookMs = Math.max(LOOK_MS, (clock.now() - beganMs) * CHECK_SHARE)
    const isNameDue = host !== undefined && ++this.#looks % CHECKS_PER_NAME === 0
    if (fingerprint !== this.#fingerprint || this.#expected !== undefined || isNameDue) {
      this.#noteOwn()
      this.#fingerprint = fingerprint
      // If the name has no answer now, keep its last address.
      const found =
        (await this.#towards(this.#seeds)) ??
        (await adviseAgain(this.#parts, this.address).catch(() => this.#advertised))
      this.#consider(found)
    }
  }

  /** Interfaces go down for a moment, so a change counts only if two checks agree on it. */
  #consider(found: Advertised): void {
    const isConfirmed = this.#expected?.equals(found.address) || isLoopback(this.address.ip)
    this.#expected = undefined
    if (!this.#isBetter(found)) return
    if (!isConfirmed) {
      this.#expected = found.address
      return
    }
    this.#adopt(found)
  }

  #adopt(found: Advertised): void {
    const before = this.address
    this.#advertised = found
    if (found.address.equals(before)) return
    this.#logChange(found, before)
    this.#moved?.(found.address)
  }

  /** A new address must be better; if the present one is gone, it need only be as good. */
  #isBetter({ address, penalty = 0, isRouted }: Advertised): boolean {
    if (address.equals(this.address)) return false
    if (this.#parts.host !== undefined || isRouted) return true
    const present = this.#advertised.penalty ?? 0
    return this.#own.has(this.address.host) ? penalty < present : penalty <= present
  }

  #noteOwn(): void {
    const addresses = this.#parts.machine.addresses()
    this.#own = new Set(addresses.map(({ address }) => hostOf(address)))
  }

  #logChange({ address, warning, reason }: Advertised, before?: Address): void {
    const { logger } = this.#parts
    const fields = { advertise: String(address), ...(before && { before: String(before) }) }
    if (warning !== undefined) logger?.warn(fields, warning)
    else if (reason !== undefined) {
      const what = before === undefined ? 'advertises' : 'the address has changed; now advertises'
      logger?.info(fields, `${what} ${address.host}: ${reason}`)
    }
  }
}

/** Returns the one text for each address that `Address` writes. */
function hostOf(text: string): string {
  const ip = parseIp(text)
  return ip === undefined ? text : new Address(ip, 0).host
}
