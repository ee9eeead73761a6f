// The dials of one roll call. Each finds out whether a process of this cluster runs at an address.
// A dial is a join, so a process that answers has become a member, and the roll call then asks it as one.

import { isLoopbackHost } from '../../../core/base/address.ts'
import { Address, type Config, type JoinFailure, type JoinTarget } from '../../../core/index.ts'
import type { Commands } from '../../base/async/commands.ts'
import { parseIp } from '../../base/ip-text.ts'
import type { Envoy } from './envoy.ts'
import type { Listed } from './listing.ts'

/** The most addresses that are dialled at once. */
export const DIALS_MAX = 32
/** Windows needs 2 s to report a refusal. */
const CONNECT_MS_MAX = 2500

export interface DialParts {
  readonly commands: Commands
  readonly config: Config
  readonly envoy: Envoy
  /** Whether the join has found this port of the machine unused. A later process there joins this one. */
  readonly isUnusedPort: (address: string) => boolean
}

/** `refused` proves that an earlier process there has ended. `vacant` only says that no member of this cluster runs there. */
export type Finding = 'reached' | 'refused' | 'vacant' | 'silent'

export class Dials {
  readonly findingByAddress = new Map<string, Finding>()
  readonly #parts: DialParts
  readonly #listed: Listed | undefined

  constructor(parts: DialParts, listed: Listed | undefined) {
    this.#parts = parts
    this.#listed = listed
  }

  /** Dials each address once, and gives up where most are silent. Resolves with whether any address was new. */
  async run(addresses: readonly string[]): Promise<boolean> {
    const open = [...new Set(addresses)].filter((address) => !this.findingByAddress.has(address))
    const note = async (address: string) => {
      const finding = await this.#dial(address)
      this.findingByAddress.set(address, finding)
      return finding
    }
    for (let at = 0; at < open.length; at += DIALS_MAX) {
      const findings = await Promise.all(open.slice(at, at + DIALS_MAX).map(note))
      if (findings.filter((finding) => finding === 'silent').length > DIALS_MAX / 2) break
    }
    return open.length > 0
  }

  async #dial(address: string): Promise<Finding> {
    const { commands, envoy, isUnusedPort } = this.#parts
    const listed = this.#listed?.targetByAddress.get(address)
    if (listed !== undefined && isUnusedPort(address)) return 'vacant'
    const target = listed ?? targetOf(address)
    if (target === undefined) return 'silent'
    const connectMs = Math.min(envoy.answerMs, CONNECT_MS_MAX)
    const join = { kind: 'join', targets: [target], connectMs } as const
    const [failure] = (await commands.ask(join, 'joined')).failures
    return failure === undefined ? 'reached' : this.#findingOf(failure)
  }

  /** Behind a proxy, a refused or closed connection says nothing about the process. */
  #findingOf({ address, reason }: JoinFailure): Finding {
    const { fastCrashDetection, tcpOnly } = this.#parts.config
    if (reason === 'self') return 'reached'
    if (reason === 'timeout' || reason === 'unreachable' || reason === 'limit') return 'silent'
    const isSure = isLoopbackHost(address.host) || reason === 'key'
    if (!isSure && (tcpOnly || (reason === 'refused' && !fastCrashDetection))) return 'silent'
    return reason === 'refused' ? 'refused' : 'vacant'
  }
}

function targetOf(address: string): JoinTarget | undefined {
  const at = address.lastIndexOf(':')
  const ip = parseIp(address.slice(0, at).replace(/^\[|\]$/g, ''))
  const port = Number(address.slice(at + 1))
  const isValid = ip !== undefined && port > 0 && port < 65_536
  return isValid ? { seed: address, address: new Address(ip, port) } : undefined
}
