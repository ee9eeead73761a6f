// A cluster of real processes on separate hosts, with methods for the checks of the rows.

import { type LoggedEvent, LoggedEvents } from './logged-events.ts'
import { Member } from './member.ts'
import type { Net } from './net.ts'
import type { Program } from './programs.ts'
import { now, type StallWatch, until } from './time.ts'

const FORM_MS = 300_000

export interface ClusterParts {
  readonly net: Net
  readonly program: Program
  readonly size: number
  readonly logs: string | undefined
  readonly stalls: StallWatch
}

export class Cluster {
  readonly net: Net
  readonly program: Program
  readonly stalls: StallWatch
  readonly events = new LoggedEvents()
  readonly members: readonly Member[]

  constructor({ net, program, size, logs, stalls }: ClusterParts) {
    this.stalls = stalls
    this.net = net
    this.program = program
    const hosts = Array.from({ length: size }, (_, index) => index + 1)
    this.members = hosts.map(
      (host) => new Member(host, { net, program, events: this.events, logs }),
    )
  }

  /** Starts all members and waits until they agree; throws if they do not. */
  async form(): Promise<void> {
    for (const member of this.members) member.start()
    if (await until(() => this.isWhole(), FORM_MS)) return
    throw new Error(`they did not find each other within ${FORM_MS / 1000} s`)
  }

  /** Members 1 to size. */
  member(host: number): Member {
    const found = this.members[host - 1]
    if (found === undefined) throw new Error(`no member ${host}`)
    return found
  }

  addresses(hosts: readonly number[]): readonly string[] {
    return hosts.map((host) => this.net.address(host))
  }

  /** All hosts except these. */
  others(...hosts: readonly number[]): readonly number[] {
    return this.members.map(({ host }) => host).filter((host) => !hosts.includes(host))
  }

  // ---- member tables --------------------------------------------------------------------

  /** True if each of `observers` holds each of `subjects` in this status. */
  agree(
    observers: readonly number[],
    subjects: readonly number[],
    standing: 'join' | 'failed',
  ): boolean {
    const names = (hosts: readonly number[]) => hosts.map((host) => this.member(host).name)
    return names(observers).every((by) =>
      names(subjects).every(
        (about) => by === about || this.events.standing(by, about) === standing,
      ),
    )
  }

  /** True if all running members hold all running members alive. */
  isWhole(): boolean {
    const hosts = this.members.filter(({ isRunning }) => isRunning).map(({ host }) => host)
    return this.agree(hosts, hosts, 'join')
  }

  /** Seconds from `sinceMs` to the last change before all agreed; Infinity if they never did. */
  async wholeAfter(sinceMs: number, withinMs: number): Promise<number> {
    const isWhole = await until(() => this.isWhole(), withinMs)
    return isWhole
      ? this.stalls.secondsBetween(sinceMs, this.events.lastChangeMs(sinceMs))
      : Infinity
  }

  /** Asks the running members in turn, and describes each running member that an answer lacks. */
  async missing(): Promise<readonly string[]> {
    const running = this.members.filter(({ isRunning }) => isRunning)
    const missing: string[] = []
    for (const { host, name: by } of running) {
      const names = await this.program.alive(this.net, host)
      for (const { name } of running.filter((one) => !names.includes(one.name)))
        missing.push(`${by} lacks ${name} (last in its log: ${this.events.standing(by, name)})`)
    }
    return missing
  }

  /** The failures reported since a time, filtered by `isTold`. */
  failures(
    sinceMs: number,
    isTold: (event: LoggedEvent) => boolean = () => true,
  ): readonly LoggedEvent[] {
    return this.events.since('failed', sinceMs).filter(isTold)
  }

  suspicions(sinceMs: number): number {
    return this.events.since('suspect', sinceMs).length
  }

  /** Seconds until the first and the last of `observers` declared `about` failed, or Infinity. */
  async failedAfter(
    about: number,
    observers: readonly number[],
    withinMs: number,
    sinceMs = now(),
  ): Promise<{ readonly firstS: number; readonly lastS: number }> {
    const all = await until(() => this.agree(observers, [about], 'failed'), withinMs)
    const { name } = this.member(about)
    const times = this.failures(sinceMs, (one) => one.about === name).map(({ atMs }) => atMs)
    const after = (atMs: number) => this.stalls.secondsBetween(sinceMs, atMs)
    return {
      firstS: after(Math.min(...times)),
      lastS: all ? after(Math.max(...times)) : Infinity,
    }
  }
}
