// Parses addresses as people write them: `10.0.0.1`, `db-1:7946`, `[2001:db8::1]:7946`,
// `10.0.0.0/8`. `Address.toString` writes them.

import ipaddr from 'ipaddr.js'
import { PORT_MAX } from '../core/base/limits.ts'
import { isMappedIpv4 } from '../core/index.ts'
import { parseIp } from '../host/base/ip-text.ts'

export { parseIp, parseNetwork } from '../host/base/ip-text.ts'

/** A host and an optional port, not resolved yet. */
export interface Endpoint {
  /** A name or an IP address, without brackets. */
  readonly host: string
  readonly port: number | undefined
}

const HOST = /^(?=.{1,253}$)[A-Za-z0-9_](?:[A-Za-z0-9_.-]*[A-Za-z0-9_.])?$/
const BRACKETED = /^\[([^[\]]+)\](?::(\d{1,5}))?$/

/** Parses `host`, `host:port`, `[v6]:port`, `[v6]` or a bare IPv6 address; undefined if invalid. */
export function parseEndpoint(text: string): Endpoint | undefined {
  const bracketed = BRACKETED.exec(text)
  if (bracketed !== null) return endpointOf(bracketed[1] ?? '', bracketed[2], isIpv6)
  if (isIpv6(text)) return { host: text, port: undefined }
  const colon = text.lastIndexOf(':')
  if (colon < 0) return endpointOf(text, undefined, isHost)
  return endpointOf(text.slice(0, colon), text.slice(colon + 1), isHost)
}

function endpointOf(
  host: string,
  port: string | undefined,
  isRight: (host: string) => boolean,
): Endpoint | undefined {
  if (!isRight(host)) return undefined
  if (port === undefined) return { host, port: undefined }
  const number = /^\d{1,5}$/.test(port) ? Number(port) : Number.NaN
  return number <= PORT_MAX ? { host, port: number } : undefined
}

const isIpv6 = (text: string) => hasColons(text) && parseIp(text)?.length === 16
/** True for two colons or more, as in every IPv6 address; `host:port` has only one. */
const hasColons = (text: string) => text.indexOf(':') !== text.lastIndexOf(':')
/** Text of only digits and dots is an IPv4 address or a mistake, never a name. */
const isHost = (text: string) =>
  /^[\d.]+$/.test(text) ? parseIp(text) !== undefined : HOST.test(text)

/** The kind of an IP address; `unspecified` is 0.0.0.0 or ::. */
export type IpKind = 'unspecified' | 'loopback' | 'link-local' | 'private' | 'multicast' | 'public'

/** The ranges of ipaddr.js that are not public. Providers use `carrierGradeNat` to share one address among customers. */
const KIND_BY_RANGE: Readonly<Record<string, IpKind>> = {
  unspecified: 'unspecified',
  loopback: 'loopback',
  linkLocal: 'link-local',
  private: 'private',
  uniqueLocal: 'private',
  carrierGradeNat: 'private',
  multicast: 'multicast',
  broadcast: 'multicast',
}

/** Returns the kind of an address of 4 or 16 bytes; mapped IPv4 counts as IPv4. */
export function ipKind(ip: Uint8Array): IpKind {
  const bytes = isMappedIpv4(ip) ? ip.subarray(12) : ip
  return KIND_BY_RANGE[ipaddr.fromByteArray([...bytes]).range()] ?? 'public'
}
