// Starts, scrapes, stops and kills one process of the service, as a platform would, and records each step.

import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { type Note, recorder } from './record.ts'

export interface Settings {
  readonly file: string
  readonly id: string
  readonly name: string
  readonly port: number
  readonly seeds: readonly string[]
  readonly key: string
  /** Calls a second. */
  readonly rate: number
}

export interface Ports {
  readonly gossip: number
  readonly http: number
}

/** A start, an end or a scrape that takes longer hangs. */
const HANG_MS = 90_000

export class ServiceProcess {
  readonly name: string
  /** Absent until the process is ready. */
  ports: Ports | undefined
  readonly #child: ChildProcess
  readonly #note: Note
  readonly #exited: Promise<undefined>

  constructor(settings: Settings) {
    this.name = settings.name
    this.#note = recorder(settings.file, settings.id)
    this.#note({ kind: 'spawn' })
    this.#child = fork(new URL('./service.js', import.meta.url), [JSON.stringify(settings)], {
      execArgv: ['--expose-gc'],
      stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
    })
    this.#child.stderr?.on('data', (text) => this.#note({ kind: 'warning', text: String(text) }))
    this.#exited = once(this.#child, 'close').then(
      ([code, signal]) => void this.#note({ kind: 'exit', status: code ?? signal }),
    )
  }

  get isRunning(): boolean {
    return this.#child.connected
  }

  /** Also resolves if the start fails. */
  async started(): Promise<this> {
    const message = once(this.#child, 'message')
    this.ports = (await this.#killIfHung(Promise.race([message, this.#exited])))?.[0]
    return this
  }

  send(message: 'sample' | 'stop the schedule'): void {
    // The record shows the exit of a process that cannot receive this.
    this.#child.send(message, () => {})
  }

  async scrape(path: string): Promise<void> {
    if (!this.isRunning) return
    try {
      const signal = AbortSignal.timeout(HANG_MS)
      const response = await fetch(`http://127.0.0.1:${this.ports?.http}${path}`, { signal })
      const text = await response.text()
      if (!response.ok) throw new Error(`status ${response.status}: ${text}`)
    } catch (error) {
      this.#note({ kind: 'wrong', text: `GET ${path}: ${error}` })
    }
  }

  async end(kind: 'stop' | 'kill'): Promise<void> {
    if (!this.isRunning) return
    this.#note({ kind })
    this.#child.kill(kind === 'stop' ? 'SIGTERM' : 'SIGKILL')
    await this.#killIfHung(this.#exited)
  }

  #killIfHung<T>(step: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), HANG_MS)
    return step.finally(() => clearTimeout(timer))
  }
}
