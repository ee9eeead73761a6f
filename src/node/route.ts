// Finds the address of this machine from which the system reaches the seeds. Members there can reach
// it too, which may not hold for the address of the default route.

import { Address } from '../core/index.ts'
import { ipKind, parseIp } from './address-text.ts'
import { nodeDgram } from './builtins.ts'
import { type Candidate, floatingSigns, rankAddresses } from './choose-address.ts'
import { deviceOf, type MachineAddress } from './interfaces.ts'

/** Returns the source address of packets to a target; undefined if there is no route. */
export type SourceOf = (target: Address) => Promise<string | undefined>

interface RouteParts {
  readonly addresses: readonly MachineAddress[]
  readonly sourceOf: SourceOf
  /** Decides between seeds of both families. */
  readonly prefersIpv6: boolean
}

/** Seeds of each family whose route is looked up. */
const SEEDS_MAX = 4

/** Undefined if no seed has a route. */
export async function addressTowards(
  seeds: readonly Address[],
  { addresses, sourceOf, prefersIpv6 }: RouteParts,
): Promise<Candidate | undefined> {
  for (const ipv6 of [prefersIpv6, !prefersIpv6]) {
    const asked = seeds.filter(({ isIpv4 }) => isIpv4 !== ipv6)
    const sources = await Promise.all(asked.slice(0, SEEDS_MAX).map(sourceOf))
    const candidates = rankAddresses(addresses, { ipv4: !ipv6, ipv6 })
    // A seed that is this machine itself shows the address under which the platform knows it.
    const best =
      among(
        candidates,
        asked.map(({ host }) => host),
      ) ?? among(candidates, sources)
    if (best !== undefined) return lastingBeside(best, candidates) ?? best
  }
  return undefined
}

/**
 * Returns an address of the same interface that will stay longer. Systems prefer a temporary IPv6
 * address as the source, and a seed may be a floating address that this machine holds just now.
 */
function lastingBeside(best: Candidate, candidates: readonly Candidate[]): Candidate | undefined {
  const penalty = (one: Candidate) => (one.isPassing ? 3 : floatingSigns(one))
  return candidates.find(
    (one) =>
      deviceOf(one.name) === deviceOf(best.name) &&
      ipKind(one.ip) === ipKind(best.ip) &&
      penalty(one) < penalty(best),
  )
}

function among(
  candidates: readonly Candidate[],
  hosts: readonly (string | undefined)[],
): Candidate | undefined {
  const keys = hosts.map((host) => parseIp(host ?? '')).map((ip) => ip && new Address(ip, 0).key)
  return candidates.find(({ ip }) => keys.includes(new Address(ip, 0).key))
}

/** Connecting a UDP socket makes the system choose a route, and sends nothing. */
export const systemSourceOf: SourceOf = ({ host, port, isIpv4 }) =>
  new Promise((resolve) => {
    const socket = nodeDgram().createSocket(isIpv4 ? 'udp4' : 'udp6')
    const finish = (source?: string) => socket.close(() => resolve(source))
    socket.once('error', () => finish())
    socket.once('connect', () => finish(socket.address().address))
    socket.bind({ exclusive: true }, () => socket.connect(port, host))
  })
