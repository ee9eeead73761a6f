// Hosts on one switch. Each is a network namespace, and so is the switch, so this machine's own network stays as it is.

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'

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
  /** Its packets vanish, in both directions. */
  cut(): Promise<unknown>
  heal(): Promise<unknown>
}

export async function makeHosts(
  count: number,
): Promise<{ readonly hosts: readonly Host[] } & Disposable> {
  const hub = await namespace()
  const holders = [hub.holder]
  const hosts: Host[] = []
  await hub.ip('link add name switch type bridge', 'link set switch up')
  for (let at = 1; at <= count; at++) {
    const { enter, holder, ip } = await namespace()
    const [address, port] = [`10.0.0.${at}`, `port${at}`]
    const heal = () => hub.ip(`link set ${port} master switch up`)
    holders.push(holder)
    await hub.ip(`link add name ${port} type veth peer name eth0 netns ${holder.pid}`)
    await ip('link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up')
    await heal()
    hosts.push({ address, enter, heal, cut: () => hub.ip(`link set ${port} nomaster`) })
  }
  return { hosts, [Symbol.dispose]: () => holders.forEach((holder) => void holder.stdin.end()) }
}
