// Checks of this machine that need no agent: runtime, interfaces, receive buffers, the
// default port, the state folder.

import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs'
import { INNER_PENALTY, penaltyOf, rankAddresses } from '../../node/choose-address.ts'
import { nearestFolder } from '../../node/folders.ts'
import { type MachineAddress, machineAddresses } from '../../node/interfaces.ts'
import { isTooOld, NODE_MIN } from '../../node/runtime.ts'
import { codeOf, reasonOf } from '../contract.ts'
import type { Finding } from '../http/shapes.ts'
import { tcpBindError, udpBindError } from '../port-check.ts'
import { listed } from '../terminal/text.ts'
import { broken, good, note, warning } from './findings.ts'

export interface HostToCheck {
  readonly platform: NodeJS.Platform
  readonly stateFolder: string
  /** True if an agent runs here; it then holds the default port. */
  readonly hasAgent: boolean
}

const PORT = 7946
const BUFFER_BYTES_ENOUGH = 4_194_304

/** Returns all findings about this machine. */
export async function checkHost(host: HostToCheck): Promise<readonly Finding[]> {
  return [
    runtime(process.versions),
    interfaces(),
    ...receiveBuffers(host.platform),
    ...stateFolderMode(host),
    ...(host.hasAgent ? [] : [await defaultPort()]),
  ]
}

export function runtime(versions: Parameters<typeof isTooOld>[0]): Finding {
  if (!isTooOld(versions)) return good('node', `Node ${versions.node}`)
  return broken('node', `Node ${versions.node} is too old`, `install Node ${NODE_MIN} or later`)
}

/** Checks whether other machines are likely to reach this one. */
export function interfaces(addresses: readonly MachineAddress[] = machineAddresses()): Finding {
  const usable = rankAddresses(addresses, { ipv4: true, ipv6: true })
  const real = usable.filter((one) => penaltyOf(one) < INNER_PENALTY)
  const shown = (some: typeof usable) =>
    listed(some.map(({ name, address }) => `${address} on ${name}`))
  if (real.length > 0) return good('network', shown(real))
  if (usable.length > 0) {
    const fix =
      'other hosts may be unable to reach it; set --advertise to an address that they can reach'
    return warning(
      'network',
      `this host has only addresses of bridges and tunnels: ${shown(usable)}`,
      fix,
    )
  }
  const fix = 'sufficient to try things out (--dev); a cluster of several machines needs a network'
  return note('network', 'this host has only loopback addresses', fix)
}

/** Counts the UDP datagrams that were dropped since boot because a receive buffer was full. */
export function receiveBuffers(
  platform: NodeJS.Platform,
  snmp: string = linuxFile(platform, '/proc/net/snmp'),
  bufferMax: string = linuxFile(platform, '/proc/sys/net/core/rmem_max'),
): readonly Finding[] {
  const [names, values] = snmp.split('\n').filter((line) => line.startsWith('Udp:'))
  if (names === undefined || values === undefined) return []
  const column = names.split(' ').indexOf('RcvbufErrors')
  const dropped = Number(values.split(' ')[column] ?? 0)
  if (!(dropped > 0))
    return [good('buffers', 'no UDP datagram was dropped because of a full receive buffer')]
  const message =
    `${dropped} UDP datagrams were dropped since boot because a receive buffer was full ` +
    `(net.core.rmem_max is ${bufferMax.trim() || 'unknown'})`
  const fix =
    Number(bufferMax) < BUFFER_BYTES_ENOUGH
      ? `sysctl -w net.core.rmem_max=${BUFFER_BYTES_ENOUGH}, then check whether the number still grows`
      : 'harmless unless the number grows; if it does, a program on this host reads too slowly'
  return [note('buffers', message, fix)]
}

function linuxFile(platform: NodeJS.Platform, path: string): string {
  return platform === 'linux' && existsSync(path) ? readFileSync(path, 'utf8') : ''
}

/** Checks whether an agent can register in the state folder, so that commands find it. */
export function stateFolderMode({ platform, stateFolder }: HostToCheck): readonly Finding[] {
  const agents = `${stateFolder}/agents`
  const problem = writeProblem(agents)
  if (problem !== undefined) {
    const message = `${stateFolder} cannot be written: ${problem}`
    const fix =
      'set XDG_STATE_HOME to a writable folder; without one, commands need --addr and HEARSAY_TOKEN'
    return [warning('state', message, fix)]
  }
  if (platform === 'win32' || !existsSync(agents)) return []
  const mode = statSync(agents).mode & 0o777
  if ((mode & 0o077) === 0) return [good('state', `only this user can access ${stateFolder}`)]
  const message = `other users can access ${agents} (mode ${mode.toString(8)})`
  return [warning('state', message, `chmod 700 ${agents}`)]
}

/** Why a folder cannot be written or created, as on a read-only file system. */
function writeProblem(folder: string): string | undefined {
  try {
    accessSync(nearestFolder(folder), constants.W_OK)
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}

async function defaultPort(): Promise<Finding> {
  const errors = await Promise.all([udpBindError('0.0.0.0', PORT), tcpBindError('0.0.0.0', PORT)])
  const [udp, tcp] = errors.map((error) => (error ? codeOf(error) || error.message : ''))
  if (udp === '' && tcp === '') return good('port', `${PORT} is free for UDP and TCP`)
  const busy = [udp === '' ? '' : `UDP (${udp})`, tcp === '' ? '' : `TCP (${tcp})`]
  const message = `port ${PORT} is not available for ${busy.filter((one) => one !== '').join(' and ')}`
  return note('port', message, 'an agent uses the next free port; --bind chooses one')
}
