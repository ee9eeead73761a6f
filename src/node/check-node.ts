// Finds problems that would keep a node from starting, by the same rules as the start, without
// opening a port or changing a file. Only the start itself finds out whether a port is free.

import { Address, HearsayError } from '../core/index.ts'
import type { NodeOptions } from '../host/index.ts'
import { ipKind, parseIp } from './address-text.ts'
import { advertiseConfigured } from './advertise.ts'
import { checkDataFolder, type StateFile } from './data-folder.ts'
import { readText } from './dns.ts'
import { machineAddresses } from './interfaces.ts'
import { systemNames } from './names.ts'
import { readOptions } from './options.ts'
import { ownAddresses } from './own-names.ts'
import type { Plan } from './plan.ts'
import { DEFAULT_PORT } from './transport.ts'

const ANY = Uint8Array.of(0, 0, 0, 0)

/** Checks the options alone: finds everything that `createNode` would refuse at once. */
export function findWrongOptions(options: NodeOptions): HearsayError | undefined {
  const plan = planOf(options)
  return plan instanceof HearsayError ? plan : undefined
}

/** Checks the options against this machine: addresses, names, and the folder for state. */
export async function findObstacles(options: NodeOptions): Promise<MachineCheck> {
  const plan = planOf(options)
  // Leave out invalid options, so that the others can still be checked.
  const rest = plan instanceof HearsayError ? planOf(without(options, plan)) : plan
  if (rest instanceof HearsayError) return { obstacles: [], stateFile: undefined }
  const found = await Promise.all([checkBind(rest), checkAdvertise(rest), checkState(rest)])
  const [, , state] = found
  return {
    obstacles: found.filter((one) => one instanceof HearsayError),
    stateFile: state instanceof HearsayError ? undefined : state,
  }
}

interface MachineCheck {
  readonly obstacles: readonly HearsayError[]
  /** The file from which the node would start. */
  readonly stateFile: StateFile | undefined
}

function planOf(options: NodeOptions): Plan | HearsayError {
  try {
    return readOptions(options)
  } catch (error) {
    if (error instanceof HearsayError) return error
    throw error
  }
}

function without(options: NodeOptions, { problems }: HearsayError): NodeOptions {
  const wrong = new Set(problems.map((problem) => /^\w+/.exec(problem)?.[0]))
  // A folder for state needs a name.
  if (wrong.has('name')) wrong.add('state')
  return Object.fromEntries(Object.entries(options).filter(([name]) => !wrong.has(name)))
}

async function checkBind({ bind }: Plan): Promise<HearsayError | undefined> {
  if (bind.host === undefined || (await isOfThisMachine(bind.host))) return undefined
  const text = `${bind.host} is not an address of this machine; bind an address of this machine, or 0.0.0.0 for all`
  return new HearsayError('HEARSAY_BIND_FAILED', text, { reason: 'EADDRNOTAVAIL' })
}

async function checkAdvertise({ advertise, bind }: Plan): Promise<unknown> {
  const bound = new Address(parseIp(bind.host ?? '') ?? ANY, bind.port ?? DEFAULT_PORT)
  return await orError(advertiseConfigured(advertise.host, advertise.port, bound))
}

async function checkState({ state, name, core }: Plan) {
  if (state.dataDir === undefined || name === undefined) return undefined
  const owner = { label: core.label ?? '', name }
  return await orError(checkDataFolder({ folder: state.dataDir, owner }))
}

async function orError<T>(work: Promise<T>): Promise<T | HearsayError> {
  try {
    return await work
  } catch (error) {
    if (error instanceof HearsayError) return error
    throw error
  }
}

/** Tells whether a socket here could listen on this address, or on one that the name has. */
export async function isOfThisMachine(host: string): Promise<boolean> {
  const ip = parseIp(host)
  const ips = ip === undefined ? await ownAddresses(host, systemNames()).catch(() => []) : [ip]
  const own = new Set(machineAddresses().map(({ address }) => address))
  return ips.some((one) => {
    const kind = ipKind(one)
    const isAnywhere = kind === 'unspecified' || kind === 'loopback'
    return isAnywhere || own.has(new Address(one, 0).host) || mayBindAny()
  })
}

/** True if the system lets a socket listen on an address that the machine may only get later. */
function mayBindAny(): boolean {
  return readText('/proc/sys/net/ipv4/ip_nonlocal_bind').trim() === '1'
}
