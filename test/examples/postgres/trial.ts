// One installation of billing.mjs with its clients and its judge. It plays one fault after the other.

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { now } from '../../../verify/faults/support/time.ts'
import { root } from '../../docs/pages.ts'
import type { Billing, Pod } from './billing.ts'
import { Clients } from './clients.ts'
import { type Findings, Judge, type Scene, stalledMsSince, waitMsOf } from './judge.ts'

/** What a fault can use. */
export interface Stage extends Scene {
  readonly service: Billing
  readonly clients: Clients
  readonly judge: Judge
  readonly size: number
  /** Each fault calls it once, so that every cache has something to miss. */
  changePrice(pod?: Pod): ReturnType<Clients['ask']>
}

export type Fault = (stage: Stage) => Promise<void>

export class Trial {
  readonly #service: Billing
  readonly #clients: Clients
  readonly #judge: Judge
  readonly #size: number
  /** Keeps the figures of each fault, the output of the pods and all requests, for the study of a failure. */
  readonly #folder: string
  #prices = 0

  constructor(name: string, service: Billing) {
    this.#service = service
    this.#size = service.serving.length
    this.#clients = new Clients(service)
    this.#judge = new Judge(service, this.#clients)
    this.#folder = join(root, 'build', 'defaults', name)
    mkdirSync(this.#folder, { recursive: true })
    writeFileSync(join(this.#folder, 'faults.log'), '')
  }

  /** Plays a fault under load, and judges all that has been confirmed so far. */
  async play(name: string, fault: Fault): Promise<Findings> {
    const [service, clients, judge] = [this.#service, this.#clients, this.#judge]
    const scene = { fromMs: now(), away: new Set<Pod>() }
    const changePrice = (pod?: Pod) => clients.ask(`/price/tea/${this.#prices++}`, pod)
    let findings: Findings | undefined
    try {
      await clients.prepare()
      for (const pod of service.serving) await clients.ask('/price/tea', pod)
      const stage = { ...scene, service, clients, judge, size: this.#size, changePrice }
      await clients.underLoad(() => fault(stage))
      findings = await judge.findings(scene)
      return findings
    } finally {
      this.#record(name, scene, findings)
    }
  }

  #record(name: string, scene: Scene, findings: Findings | undefined): void {
    const locks = this.#judge.locks(scene)
    const figures = {
      name,
      from: new Date(scene.fromMs),
      seconds: Math.round((now() - scene.fromMs) / 1000),
      longestLockMs: Math.max(...locks.map(waitMsOf)),
      longestLockWithStallsMs: Math.round(Math.max(...locks.map((one) => one.endMs - one.sentMs))),
      failedRequests: this.#judge.failures(scene.fromMs).length,
      machineStalledMs: stalledMsSince(scene.fromMs),
      findings,
    }
    const requests = this.#clients.exchanges.map(({ pod, body, ...rest }) =>
      JSON.stringify({ ...rest, pod: pod.name, body: body.slice(0, 500) }),
    )
    appendFileSync(join(this.#folder, 'faults.log'), `${JSON.stringify(figures)}\n`)
    writeFileSync(join(this.#folder, 'pods.log'), this.#service.output())
    writeFileSync(join(this.#folder, 'requests.log'), requests.join('\n'))
  }
}
