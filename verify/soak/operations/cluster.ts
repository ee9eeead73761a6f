// Imitates Kubernetes around the pods: the secret, readiness probes, and both headless services behind
// CoreDNS's cache. The first answer of each new process must have the flag.

import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { shell } from '../../faults/support/shell.ts'
import { type NameServer, startNameServer } from '../../support/name-server.ts'
import type { Run } from './judge.ts'
import { type Kind, Pod, type Signal } from './pod.ts'

const HOST = '10.8.0.1'
const CACHE_MS = 30_000
const STARTUP_PROBE_MS = 300_000
/** The default time limit of `state.ready` is shorter than this. */
const AGENTS_LATE_MS = 12_000
const REPLICAS = [0, 1, 2]

export const newKey = () => randomBytes(32).toString('base64')

export class Cluster {
  readonly runs: Run[] = []
  readonly problems: string[] = []
  pods: readonly Pod[] = []
  secret = newKey()
  readonly #folder: string
  readonly #dns: NameServer
  #hasSale = false
  #hasDns = true
  #created = 0

  private constructor(folder: string, dns: NameServer) {
    this.#folder = folder
    this.#dns = dns
  }

  static async open(folder: string): Promise<Cluster> {
    const script = `mkdir -p /run/netns; mount -t tmpfs hs /run/netns
      echo 'nameserver ${HOST}' > /run/netns/resolv; mount --bind /run/netns/resolv /etc/resolv.conf
      ip link set lo up; ip link add br0 address 02:00:00:00:00:01 up type bridge
      ip addr add ${HOST}/16 dev br0`
    await shell('bash', ['-ec', script])
    return new Cluster(
      folder,
      await startNameServer({}, 53, { host: HOST, cacheMs: () => CACHE_MS }),
    )
  }

  all(kind: Kind): readonly Pod[] {
    return this.pods.filter((pod) => pod.kind === kind)
  }

  oldest(kind: Kind): Pod {
    const [pod] = this.all(kind)
    if (pod === undefined) throw new Error(`no pod of the kind ${kind} runs`)
    return pod
  }

  async create(kind: Kind, { name = `shop-${this.#created}`, secret = this.secret } = {}) {
    const pod = new Pod(kind, name, this.#created++, this.#folder)
    await pod.connect()
    this.pods = [...this.pods, pod]
    this.#publish()
    await this.start(pod, secret)
    return pod
  }

  createShops(): Promise<Pod[]> {
    return Promise.all(REPLICAS.map(() => this.create('shop')))
  }

  async start(pod: Pod, secret = this.secret): Promise<void> {
    this.runs.push(await pod.start(secret))
  }

  /** Starts the applications before the agents, which is the order that can lose values. */
  async startAll(): Promise<void> {
    const shops = await this.createShops()
    await Promise.all([this.ready(...shops), sleep(AGENTS_LATE_MS).then(() => this.startAgents())])
  }

  async startAgents(): Promise<void> {
    const creating = REPLICAS.map((index) =>
      this.create('store', { name: `hearsay-store-${index}` }),
    )
    await this.ready(...(await Promise.all(creating)))
  }

  async ready(...pods: readonly Pod[]): Promise<void> {
    await Promise.all(pods.map((pod) => this.#probe(pod)))
  }

  async end(pods: readonly Pod[], signal: Signal): Promise<void> {
    const endOne = async (pod: Pod) => {
      await pod.end(signal)
      await pod.disconnect()
      this.pods = this.pods.filter((other) => other !== pod)
      this.#publish()
    }
    await Promise.all(pods.map(endOne))
  }

  async setSale(hasSale: boolean): Promise<void> {
    await this.oldest('shop').ask('3000/sale', hasSale ? 'PUT' : 'DELETE')
    this.#hasSale = hasSale
  }

  setDns(hasDns: boolean): void {
    this.#hasDns = hasDns
    this.#publish()
  }

  async #probe(pod: Pod): Promise<void> {
    const { run, name } = pod
    while (!(await pod.isReady())) {
      if (run.status !== undefined || Date.now() > run.startMs + STARTUP_PROBE_MS)
        throw new Error(`${name} did not become ready`)
      await sleep(250)
    }
    run.readyMs = Date.now()
    this.#publish()
    if (pod.kind === 'shop' && (await pod.ask('3000/sale')) !== `sale: ${this.#hasSale}\n`)
      this.problems.push(`${name} became ready with a wrong flag`)
  }

  #publish(): void {
    const agents = this.all('store').filter(({ run }) => run.readyMs !== undefined)
    for (const [name, pods] of Object.entries({ gossip: this.pods, 'hearsay-store': agents })) {
      if (!this.#hasDns) this.#dns.entries.set(name, 'silent')
      else if (pods.length === 0) this.#dns.entries.delete(name)
      else this.#dns.entries.set(name, { a: pods.map(({ address }) => address) })
    }
  }
}
