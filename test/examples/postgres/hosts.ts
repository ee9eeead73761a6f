// Hosts on one switch, with a name server. Each is a network namespace, and so is the switch, so this machine's own network stays as it is.

import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { Example } from '../support/example.ts'

export const NAME_SERVER = '10.0.0.254'
/** No host has this hardware address. */
const NOWHERE = '02:00:00:00:00:01'

/** Holds a namespace until its input ends, as it does with this process. */
async function namespace() {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo && exec cat'])
  const [first] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'close')])
  if (!Buffer.isBuffer(first))
    throw new Error('unshare --net has failed; run this test as root on Linux')
  const enter = `nsenter --net --target ${holder.pid}`
  const ip = (...commands: string[]) =>
    promisify(execFile)('sh', ['-ec', commands.map((one) => `${enter} ip ${one}`).join('\n')])
  return { enter, holder, ip }
}

export interface Host {
  readonly address: string
  /** The words that run a command on this host. */
  readonly enter: string
  ip(...commands: string[]): Promise<unknown>
  /** All its packets vanish, in both directions. */
  cut(): Promise<unknown>
  heal(): Promise<unknown>
}

export type Network = Awaited<ReturnType<typeof makeNetwork>>

export async function makeNetwork() {
  const hub = await namespace()
  const holders: ChildProcess[] = []
  await hub.ip(
    'link add name switch address 02:00:00:00:00:fe type bridge',
    `address add ${NAME_SERVER}/24 dev switch`,
    'link set switch up',
  )
  const names = new Example(import.meta.dirname, `exec ${hub.enter} node names.mjs ${NAME_SERVER}`)
  let listings = 0
  return {
    /** Each host gets an address that none has had. */
    async addHost(): Promise<Host> {
      const { enter, holder, ip } = await namespace()
      const at = holders.push(holder)
      const [address, port] = [`10.0.0.${at}`, `port${at}`]
      const heal = () => hub.ip(`link set ${port} master switch up`)
      await hub.ip(`link add name ${port} type veth peer name eth0 netns ${holder.pid}`)
      await ip('link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up')
      await heal()
      return { address, enter, ip, heal, cut: () => hub.ip(`link set ${port} nomaster`) }
    },
    async list(name: string, hosts: readonly Host[]): Promise<void> {
      names.type([name, ...hosts.map(({ address }) => address)].join(' '))
      await names.prints(/^listed/, ++listings)
    },
    async [Symbol.asyncDispose]() {
      await names[Symbol.asyncDispose]()
      for (const holder of [hub.holder, ...holders]) holder.stdin?.end()
    },
  }
}

/** Whether a connection of this host to that one still repeats a segment, which TCP does ever more seldom. */
export async function repeatsTo(host: Host, other: Host): Promise<boolean> {
  const command = `${host.enter} ss -Htno state established dst ${other.address}`
  const { stdout } = await promisify(execFile)('sh', ['-c', command])
  return /timer:\(on,[^,]*,[1-9]/.test(stdout)
}

/** The packets between a host and some others vanish. Resolves with the function that ends this. */
export async function separate(host: Host, others: readonly Host[]) {
  const change = (command: (address: string) => string) =>
    Promise.all(
      others.flatMap((other) => [host.ip(command(other.address)), other.ip(command(host.address))]),
    )
  await change((address) => `neighbour replace ${address} dev eth0 lladdr ${NOWHERE} nud permanent`)
  return () => change((address) => `neighbour delete ${address} dev eth0`)
}
