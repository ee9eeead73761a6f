// Makes the addresses of tests from text.

import { Address } from '../../src/core/index.ts'
import { parseEndpoint, parseIp } from '../../src/node/address-text.ts'

/** Undefined if the IP address or the port is missing or wrong. */
export function parseAddress(text: string): Address | undefined {
  const endpoint = parseEndpoint(text)
  const ip = endpoint && parseIp(endpoint.host)
  if (ip === undefined || endpoint?.port === undefined) return undefined
  return new Address(ip, endpoint.port)
}
