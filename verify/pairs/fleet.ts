// The processes of one cell: starts, blocks and ends them, and gives their applications timers.

import type { Logger, Node } from 'hearsay'
import { type SimCluster, simCluster } from 'hearsay/testing'

export const NEVER = Number.POSITIVE_INFINITY
/** The virtual time of the change. Before it, the cluster settles and takes its first keys. A change that follows a loss comes later. */
export const CHANGE_MS = 10_000

/** The time from the loss of a host to its removal. The other faults of a cell are over by then. */
export const REMOVAL_MS = 80_000

/** The times of things that have not happened are Infinity. */
export interface Process {
  /** Its name, with an apostrophe after a restart. */
  readonly id: string
  readonly node: Node
  readonly isNew: boolean
  readyMs: number
  /** When it crashed, or began to leave. */
  stopMs: number
  exitMs: number
  hasCrashed: boolean
  /** Its host has gone with it. */
  isLost: boolean
  blockedUntilMs: number
  blockedForMs: number
}

export interface Note {
  readonly atMs: number
  readonly text: string
}

interface Shape {
  readonly nodes: number
  readonly seed: number
  readonly seeds: 'name' | 'fixed'
}

export class Fleet {
  readonly cluster: SimCluster
  readonly seeds: Shape['seeds']
  readonly all: Process[] = []
  readonly notes: Note[] = []
  onStart = (_process: Process) => {}

  /** `log` receives all log lines of the nodes. */
  static async form(shape: Shape, log?: (note: Note) => void): Promise<Fleet> {
    let cluster: SimCluster | undefined
    const loggerOf = (name: string): Logger => {
      const write = (_fields: object, text: string) =>
        log?.({ atMs: cluster?.nowMs ?? 0, text: `${name} logs: ${text}` })
      return { trace() {}, debug: write, info: write, warn: write, error: write }
    }
    cluster = await simCluster({ ...shape, options: (name) => ({ logger: loggerOf(name) }) })
    return new Fleet(cluster, shape.seeds)
  }

  constructor(cluster: SimCluster, seeds: Shape['seeds']) {
    this.seeds = seeds
    this.cluster = cluster
    for (const node of cluster.nodes) this.#add(node, false)
  }

  get nowMs(): number {
    return this.cluster.nowMs
  }

  /** The processes that have neither crashed nor begun to leave. */
  get running(): readonly Process[] {
    return this.all.filter(({ stopMs }) => stopMs === NEVER)
  }

  /** Whether a crash has helped to end all first processes, so that all copies and seeds may be gone. */
  get isWipedOut(): boolean {
    const first = this.all.filter(({ isNew }) => !isNew)
    const crashes = this.all.filter(({ hasCrashed }) => hasCrashed)
    const lastMs = Math.max(...first.map(({ stopMs }) => stopMs))
    const hasHeir = this.running.some(({ readyMs }) => readyMs <= lastMs)
    const wasHandedOver = hasHeir && first.some(({ hasCrashed }) => !hasCrashed)
    return crashes.length > 0 && lastMs < NEVER && !wasHandedOver
  }

  note(text: string): void {
    this.notes.push({ atMs: this.nowMs, text })
  }

  start(name = `n${this.all.length + 1}`): Process {
    const process = this.#add(this.cluster.start(name), true)
    this.note(`${process.id} starts`)
    this.onStart(process)
    return process
  }

  /** Leaves as soon as the process can, and exits. */
  async leave(process: Process): Promise<void> {
    if (this.isBlocked(process)) await this.sleep(process, 0)
    if (process.stopMs < NEVER) return
    process.stopMs = this.nowMs
    this.note(`${process.id} leaves`)
    await process.node.leave().catch((error) => this.note(`${process.id}: ${error}`))
    if (process.hasCrashed) return
    process.exitMs = this.nowMs
    this.cluster.kill(process.node.name)
    this.note(`${process.id} exits`)
  }

  crash(process: Process, how: 'kill' | 'crash'): void {
    if (process.exitMs < NEVER) return
    process.stopMs = Math.min(process.stopMs, this.nowMs)
    process.exitMs = this.nowMs
    process.hasCrashed = true
    process.isLost = how === 'crash'
    if (process.isLost && this.seeds === 'fixed')
      this.cluster.after(REMOVAL_MS, () => this.#remove(process))
    this.cluster[how](process.node.name)
    this.note(`${process.id} ${how === 'kill' ? 'is killed' : 'is lost with its host'}`)
  }

  /** With fixed seeds, only an operator can tell the members that a host is lost for good. */
  #remove({ id, node }: Process): void {
    const asked = this.running.find((one) => one.readyMs < NEVER && !this.isBlocked(one))
    this.note(`the operator removes ${id} at ${asked?.id}`)
    asked?.node.remove(node.name).catch((error) => this.note(`${asked.id}: ${error}`))
  }

  block(process: Process, forMs: number): void {
    process.blockedUntilMs = this.nowMs + forMs
    process.blockedForMs = forMs
    this.cluster.freeze(process.node.name, forMs)
  }

  isBlocked({ blockedUntilMs }: Process): boolean {
    return blockedUntilMs > this.nowMs
  }

  wait(ms: number): Promise<void> {
    return new Promise((resolve) => this.cluster.after(Math.max(0, ms), resolve))
  }

  /** A timer of the application, which waits while the process is blocked. */
  async sleep(process: Process, ms: number): Promise<void> {
    await this.wait(ms)
    while (this.isBlocked(process)) await this.wait(process.blockedUntilMs - this.nowMs)
  }

  #add(node: Node, isNew: boolean): Process {
    const id = this.all.some((one) => one.id === node.name) ? `${node.name}'` : node.name
    const times = { readyMs: NEVER, stopMs: NEVER, exitMs: NEVER, blockedUntilMs: 0 }
    const process = {
      id,
      node,
      isNew,
      hasCrashed: false,
      isLost: false,
      blockedForMs: 0,
      ...times,
    }
    this.all.push(process)
    node.on('member-failed', ({ member }) => {
      this.note(`${id} declares ${member.name} failed`)
    })
    void this.#awaitReady(process)
    return process
  }

  async #awaitReady(process: Process): Promise<void> {
    try {
      await process.node.ready()
      process.readyMs = this.nowMs
      if (process.isNew) this.note(`${process.id} is ready`)
    } catch (error) {
      this.note(`${process.id} is not ready: ${error}`)
    }
  }
}

/** A virtual time as it counts from the change. */
export function timeOf(atMs: number): string {
  if (atMs === NEVER) return 'the end'
  return `${((atMs - CHANGE_MS) / 1000).toFixed(3)} s`
}
