// Tells whether two members advertise addresses of different families. A socket or a host with only
// one family then drops their traffic as a firewall would, but the cure is another one.

interface HasHost {
  readonly host: string
}

export const FAMILY_ADVICE =
  'one address is IPv4 and the other IPv6: advertise the same family on all members, or bind :: on hosts that have both'

const isIpv6 = ({ host }: HasHost) => host.includes(':') && !host.startsWith('::ffff:')

export function differInFamily(one: HasHost, other: HasHost): boolean {
  return isIpv6(one) !== isIpv6(other)
}

/** The next step if `ours` and `theirs` cannot reach each other. */
export function adviceBetween(ours: HasHost, theirs: HasHost | undefined, usual: string): string {
  return theirs !== undefined && differInFamily(ours, theirs) ? FAMILY_ADVICE : usual
}
