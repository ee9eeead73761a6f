// A cluster for the tests of applications: nodes of the real library, as `createNode` gives them,
// on the simulator's network and clock. Tests of the protocol use `Cluster` of `hearsay/sim`.

import { HearsayError, type Millis, Random } from '../../core/index.ts'
import { awaitStart, type Node } from '../../host/index.ts'
import { inWaves, Network } from '../../sim/network/index.ts'
import { ClusterLog } from './cluster-log.ts'
import {
  checkLoss,
  checkNewConnections,
  checkOffset,
  checkPacketLimit,
  checkProtocol,
  checkTurn,
  type SimNodeOptions,
  type SimPlan,
} from './options.ts'
import { VirtualNodes } from './virtual-nodes.ts'
import { VirtualTime } from './virtual-time.ts'

const WITHIN_MS = 60_000

/**
 * A virtual cluster: nodes of the real library on a simulated network and clock.
 * @example
 * const cluster = await simCluster({ nodes: 4, seed: 1 })
 */
export class SimCluster {
  /** The seed of every random choice. The same seed gives the same run. */
  readonly seed: number
  readonly #time = new VirtualTime()
  readonly #network: Network
  readonly #clusterLog: ClusterLog
  readonly #nodes: VirtualNodes
  #splits = 0

  /** Used by `simCluster`, which also waits until all nodes have joined. */
  constructor(plan: SimPlan) {
    this.seed = plan.seed
    const random = new Random(plan.seed)
    this.#network = new Network(this.#time.agenda, new Random(random.bits()))
    this.#network.change({ delayMinMs: plan.delayMs * 0.4, delayMeanMs: plan.delayMs * 0.6 })
    this.#clusterLog = new ClusterLog(this.#time.agenda)
    this.#nodes = new VirtualNodes({
      plan,
      random,
      time: this.#time,
      network: this.#network,
      clusterLog: this.#clusterLog,
    })
    inWaves(this.#time.agenda, plan.names, (name) => this.start(name))
  }

  // ---- nodes --------------------------------------------------------------------------

  /** Names of the running nodes. */
  get names(): readonly string[] {
    return this.#nodes.running().map(({ name }) => name)
  }

  /** The running nodes. */
  get nodes(): readonly Node[] {
    return this.#nodes.running().map(({ node }) => node)
  }

  /**
   * The node of this name, also if it has ended. Throws if there never was one.
   * @example
   * await cluster.node('n1').broadcast('hello')
   */
  node(name: string): Node {
    return this.#nodes.entry(name).node
  }

  /**
   * Starts one more node, or one that has crashed or left, as `createNode` does: it resolves when the node has joined and
   * has the shared values. It lets time pass, unless another call does so. The arguments are those of `start`.
   * @example
   * const node = await cluster.add('n5')
   * console.log(node.members().length) // 5
   */
  async add(
    name: string,
    options?: SimNodeOptions,
    { newAddress = false }: { readonly newAddress?: boolean } = {},
  ): Promise<Node> {
    const node = this.#nodes.start(name, options, { newAddress, waitUntilReady: true })
    const own = this.#nodes.entry(name).options
    const started = awaitStart(node, own)
    await (this.#time.isRunning ? started : this.#time.runUntilSettled(started))
    return node
  }

  /**
   * Starts a node and returns at once, as with `waitUntilReady: false`: its calls wait for the join, and its reads throw until then.
   * `options` replace those of the cluster, so repeat its `label` and `keyring`. With `newAddress` it returns on another
   * machine, as a pod does, or on another port of its `host`.
   * @example
   * cluster.start('n5')
   * await cluster.until(() => cluster.viewsAgree())
   * console.log(cluster.names.length) // 5
   */
  start(
    name: string,
    options?: SimNodeOptions,
    { newAddress = false }: { readonly newAddress?: boolean } = {},
  ): Node {
    return this.#nodes.start(name, options, { newAddress })
  }

  /**
   * Ends the machine of a node, with all nodes of the same `host`: a lost host, which stays silent. Their promises reject.
   * It does not affect nodes that have already ended: after `kill`, the address still refuses connections.
   * @example
   * cluster.crash('n4')
   * await cluster.until(() => cluster.viewsAgree())
   */
  crash(name: string): void {
    for (const one of this.#nodes.onMachineOf(name)) this.#nodes.crash(one, 'silent')
  }

  /**
   * Kills only the process of a node, as `kill -9` does. Its machine resets its connections and refuses new ones.
   * @example
   * cluster.kill('n4')
   * cluster.start('n4')
   */
  kill(name: string): void {
    this.#nodes.crash(name, 'refuses')
  }

  /**
   * Sets the wall clock of a node ahead of the true time, or behind it if negative, until the node restarts.
   * @example
   * cluster.skewClock('n2', -30_000)
   */
  skewClock(name: string, offsetMs: Millis): void {
    checkOffset(offsetMs)
    this.#nodes.entry(name).process.wallOffsetMs = offsetMs
    this.#clusterLog.note(`the clock of ${name} is off by ${offsetMs} ms`)
  }

  /**
   * Stops the process of a node for this time, as a long garbage collection does.
   * @example
   * cluster.freeze('n2', 20_000)
   * await cluster.run(60_000)
   * console.log(cluster.viewsAgree()) // true
   */
  freeze(name: string, ms: Millis): void {
    this.#nodes.freeze(name, ms)
  }

  /**
   * Makes each turn of a node's event loop take `turnMs`, as under peak load, until it restarts or you pass 0. Its timers
   * and sockets are served once a turn.
   * @example
   * cluster.busy('n2', 100)
   */
  busy(name: string, turnMs: Millis): void {
    checkTurn(turnMs)
    this.#nodes.entry(name).process.loop.setTurn(turnMs)
    this.#clusterLog.note(`each turn of ${name} takes ${turnMs} ms`)
  }

  // ---- the network ----------------------------------------------------------------------

  /**
   * Separates these nodes from all others, until `heal` or for `healMs`. It replaces an earlier partition.
   * @example
   * cluster.partition(['n1', 'n2'], { healMs: 30_000 })
   * await cluster.run(120_000)
   * console.log(cluster.viewsAgree()) // true
   */
  partition(names: readonly string[], { healMs }: { readonly healMs?: Millis } = {}): void {
    const keys = names.map((name) => this.#keyOf(name))
    this.#network.partition([keys])
    this.#clusterLog.note(`${names.join(', ')} partitioned from the other nodes`)
    const split = ++this.#splits
    if (healMs === undefined) return
    this.after(healMs, () => {
      if (split !== this.#splits) return
      this.#network.partition([])
      this.#clusterLog.note('the partition has healed')
    })
  }

  /**
   * Drops all TCP or all UDP traffic of these nodes, until `heal`. It replaces an earlier block of that protocol.
   * @example
   * cluster.block('tcp', ['n2'])
   */
  block(protocol: 'tcp' | 'udp', names: readonly string[]): void {
    checkProtocol(protocol)
    const keys = names.map((name) => this.#keyOf(name))
    this.#network.block(protocol, keys)
    this.#clusterLog.note(`${protocol} is blocked for ${names.join(', ')}`)
  }

  /**
   * Drops new TCP connections to these nodes, until `heal`. They can still open connections, as workers do.
   * @example
   * cluster.blockInbound(['n2'])
   */
  blockInbound(names: readonly string[]): void {
    this.#network.hide(names.map((name) => this.#keyOf(name)))
    this.#clusterLog.note(`connections are blocked to ${names.join(', ')}`)
  }

  /**
   * Drops everything that one node sends to another, until `heal`. The other direction still works.
   * @example
   * cluster.cut('n1', 'n2')
   */
  cut(from: string, to: string): void {
    this.#network.cut(this.#keyOf(from), this.#keyOf(to))
    this.#clusterLog.note(`traffic from ${from} to ${to} is dropped`)
  }

  /**
   * Puts a rejecting firewall between two groups of nodes, until `heal`. It resets their connections, refuses new ones,
   * and drops datagrams. Other nodes reach both groups.
   * @example
   * cluster.reject(['n1'], ['n2', 'n3'])
   */
  reject(names: readonly string[], others: readonly string[]): void {
    const addressOf = (name: string) => this.#nodes.entry(name).address
    this.#network.rejectBetween(names.map(addressOf), others.map(addressOf))
    this.#clusterLog.note(`a firewall separates ${names.join(', ')} from ${others.join(', ')}`)
  }

  /**
   * Silently drops datagrams with a larger payload, as some VPNs do: all of them, or those from and to these nodes.
   * TCP keeps working. It replaces an earlier limit; `Infinity` ends it.
   * @example
   * cluster.limitPackets(1252) // an MTU of 1,280 bytes
   */
  limitPackets(bytesMax: number, names?: readonly string[]): void {
    checkPacketLimit(bytesMax)
    const keys = names?.map((name) => this.#keyOf(name))
    this.#network.limitPackets(bytesMax, keys)
    this.#clusterLog.note(`datagrams of ${names?.join(', ') ?? 'all'} pass up to ${bytesMax} bytes`)
  }

  /**
   * Ends partitions, blocks, firewalls and cuts. Random loss, resets and the limit on packets go on.
   * @example
   * cluster.partition(['n1'])
   * await cluster.run(10_000)
   * cluster.heal()
   */
  heal(): void {
    this.#network.heal('cuts only')
    this.#clusterLog.note('the partition has healed')
  }

  /**
   * Loses this share of datagrams and of stream segments from now on: 0 to below 1.
   * @example
   * cluster.lose(0.2)
   */
  lose(share: number): void {
    checkLoss(share)
    this.#network.change({ loss: share, streamLoss: share })
  }

  /**
   * From now on, this share of the writes to a TCP connection resets it, as a restarting proxy does: 0 to below 1.
   * @example
   * cluster.resetStreams(0.05)
   */
  resetStreams(share: number): void {
    checkLoss(share)
    this.#network.change({ streamReset: share })
  }

  /**
   * Resets all TCP connections of a node, while UDP keeps working. Until `heal`, new ones are `refused` in both directions,
   * as by a firewall or a stopped sidecar, or those to the node are `dropped`, as by a full accept queue.
   * @example
   * cluster.disconnect('n2', 'refused')
   */
  disconnect(name: string, newOnes: 'accepted' | 'refused' | 'dropped' = 'accepted'): void {
    checkNewConnections(newOnes)
    const { address } = this.#nodes.entry(name)
    if (newOnes === 'refused') this.#network.reject([address.key])
    if (newOnes === 'dropped') this.#network.hide([address.key])
    this.#network.streams.resetAt(address)
    this.#clusterLog.note(`the connections of ${name} are reset; new ones are ${newOnes}`)
  }

  /**
   * Silently drops the open connections of a node, as a NAT gateway that fails over. New ones work.
   * @example
   * cluster.forgetConnections('n2')
   */
  forgetConnections(name: string): void {
    this.#network.streams.forgetAt(this.#nodes.entry(name).address)
    this.#clusterLog.note(`a gateway forgets the connections of ${name}`)
  }

  // ---- time -----------------------------------------------------------------------------

  /** Virtual time since the start. */
  get nowMs(): Millis {
    return this.#time.nowMs
  }

  /**
   * Runs a function after this virtual time. Give it to code that needs a timer, in place of `setTimeout`.
   * @example
   * cluster.after(1000, () => cluster.crash('n1'))
   * await cluster.run(2000)
   * console.log(cluster.names) // [ 'n2', 'n3', 'n4' ]
   */
  after(ms: Millis, action: () => void): void {
    this.#time.after(ms, action)
  }

  /**
   * Lets virtual time pass.
   * @example
   * await cluster.run(60_000) // takes about 0.1 s
   */
  async run(ms: Millis): Promise<void> {
    await this.#time.run(ms)
  }

  /**
   * Lets time pass until the function returns true, checked every 100 ms; returns the time that took. Rejects with
   * `HEARSAY_TIMEOUT` and the last events if that takes longer than `withinMs` (60 000).
   * @example
   * cluster.crash('n4')
   * const tookMs = await cluster.until(() => cluster.viewsAgree(), { withinMs: 20_000 })
   */
  async until(
    isSo: () => boolean,
    { withinMs = WITHIN_MS }: { readonly withinMs?: Millis } = {},
  ): Promise<Millis> {
    const startMs = this.nowMs
    if (await this.#time.runUntil(isSo, withinMs)) return this.nowMs - startMs
    throw this.#tooLate('the condition was not met', withinMs)
  }

  /**
   * Lets time pass until a promise settles, and returns its value. Rejects as `until` does.
   * @example
   * await cluster.complete(cluster.node('n4').leave())
   * console.log(cluster.names) // [ 'n1', 'n2', 'n3' ]
   */
  async complete<T>(
    promise: Promise<T>,
    { withinMs = WITHIN_MS }: { readonly withinMs?: Millis } = {},
  ): Promise<T> {
    let isSettled = false
    const settle = () => {
      isSettled = true
    }
    promise.then(settle, settle)
    if (await this.#time.runUntil(() => isSettled, withinMs)) return await promise
    throw this.#tooLate('the promise was not settled', withinMs)
  }

  // ---- member tables --------------------------------------------------------------------

  /**
   * Whether these nodes, by default all running ones, consider each other alive, and no other node.
   * @example
   * console.log(cluster.viewsAgree()) // true
   */
  viewsAgree(names: readonly string[] = this.names): boolean {
    return this.#nodes.viewsAgree(names)
  }

  /**
   * The seed, the nodes, their differences, and the last fifty events: for the message of a failed test.
   * @example
   * console.log(cluster.explain())
   */
  explain(): string {
    const entries = this.#nodes.all()
    return this.#clusterLog.text({
      seed: this.seed,
      nodes: entries.map(({ name, fate, core, process }) => ({
        name,
        fate: fate === 'runs' && process.loop.isFrozen ? 'frozen' : fate,
        views: fate === 'runs' ? core.memberViews() : [],
      })),
    })
  }

  /**
   * Ends all nodes; they send no leave messages.
   * @example
   * await cluster.close()
   */
  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.close()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  #keyOf(name: string) {
    return this.#nodes.entry(name).address.key
  }

  #tooLate(what: string, withinMs: Millis): HearsayError {
    const text = `${what} within ${withinMs} ms of virtual time\n${this.explain()}`
    return new HearsayError('HEARSAY_TIMEOUT', text)
  }
}
