// Imitates a pod: an address and a host name, at which a program runs as process 1 with the variables of
// its manifest and a read-only home. The address vanishes with the pod.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { shell } from '../../faults/support/shell.ts'
import { REPORT_EVERY_S, type Run } from './judge.ts'

export const SERVICE = resolve('examples/service')
const CLI = `${SERVICE}/node_modules/hearsay/dist/agent/main.js`
const GRACE_MS = 25_000
const KINDS = {
  shop: {
    manifest: `${SERVICE}/kubernetes.yaml`,
    words: [`${SERVICE}/main.mjs`],
    probe: '3000/readyz',
  },
  store: {
    manifest: 'deploy/kubernetes/store.yaml',
    words: [CLI, 'agent'],
    probe: '9464/v1/ready',
  },
} as const

export type Kind = keyof typeof KINDS
export type Signal = 'SIGTERM' | 'SIGKILL'

export class Pod {
  readonly kind: Kind
  readonly name: string
  readonly address: string
  /** The latest run of its program. */
  run: Run
  /** The id of its process 1, as seen from outside. */
  pid = 0
  readonly #space: string
  readonly #folder: string
  readonly #env: Record<string, string>
  #closed: Promise<unknown> | undefined

  constructor(kind: Kind, name: string, number: number, folder: string) {
    this.kind = kind
    this.name = name
    this.address = `10.8.${1 + Math.floor(number / 250)}.${1 + (number % 250)}`
    this.run = { name, startMs: Date.now(), lines: [] }
    this.#space = `pod${number}`
    this.#folder = folder
    const [HOME, TMPDIR] = [`${folder}/home`, `${folder}/tmp/${number}`]
    for (const path of [HOME, TMPDIR]) mkdirSync(path, { recursive: true })
    // The shop has no database here, so it follows the manual's steps for agents with volumes.
    const own =
      kind === 'store'
        ? { HEARSAY_NAME: name, HEARSAY_DATA_DIR: this.dataDir }
        : { HEARSAY_JOIN: 'dns:hearsay-store', REPORT_AT: `*/${REPORT_EVERY_S} * * * * *` }
    this.#env = { PATH: process.env.PATH ?? '', HOME, TMPDIR }
    Object.assign(this.#env, variablesOf(KINDS[kind].manifest), own)
  }

  get dataDir(): string {
    return `${this.#folder}/data/${this.name}`
  }

  async connect(): Promise<void> {
    const space = this.#space
    const script = `ip netns add ${space}
      ip link add ${space} up master br0 type veth peer name eth0 netns ${space}
      ip -n ${space} link set lo up; ip -n ${space} link set eth0 up
      ip -n ${space} addr add ${this.address}/16 dev eth0`
    await shell('bash', ['-ec', script])
  }

  async disconnect(): Promise<void> {
    await shell('bash', ['-ec', `ip link del ${this.#space}; ip netns del ${this.#space}`])
  }

  async start(secret: string): Promise<Run> {
    const script = `hostname ${this.name}; mount -t tmpfs -o ro home "$HOME"; echo starts; exec "$@"`
    const container = ['unshare', '--pid', '--uts', '--fork', '--kill-child', '--mount-proc']
    const program = ['sh', '-ec', script, 'sh', process.execPath, ...KINDS[this.kind].words]
    const child = spawn('ip', ['netns', 'exec', this.#space, ...container, ...program], {
      env: { HEARSAY_KEY: secret, ...this.#env },
    })
    this.run = { name: this.name, startMs: Date.now(), lines: [] }
    this.#record(child, this.run)
    await once(child.stdout, 'data', { signal: AbortSignal.timeout(GRACE_MS) })
    this.pid = Number.parseInt(
      readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8'),
      10,
    )
    return this.run
  }

  async end(signal: Signal): Promise<void> {
    this.run.ended = { signal, atMs: Date.now() }
    this.#log(signal)
    this.signal(signal)
    const grace = setTimeout(() => this.signal('SIGKILL'), GRACE_MS)
    await this.#closed
    clearTimeout(grace)
  }

  signal(name: NodeJS.Signals): void {
    try {
      if (this.pid > 0 && this.run.status === undefined) process.kill(this.pid, name)
    } catch {
      // The process has just ended, and its status is on the way.
    }
  }

  async isReady(): Promise<boolean> {
    return (await this.ask(KINDS[this.kind].probe).catch(() => undefined)) !== undefined
  }

  async ask(portAndPath: string, method = 'GET'): Promise<string> {
    const url = `http://${this.address}:${portAndPath}`
    const response = await fetch(url, { method, signal: AbortSignal.timeout(GRACE_MS) })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`)
    return text
  }

  /** Runs a command as `kubectl exec` does. */
  hearsay(words: readonly string[], input = ''): Promise<string> {
    const enter = ['--target', `${this.pid}`, '--net', '--mount', '--pid', '--uts']
    const env = ['env', '-i', ...Object.entries(this.#env).map((pair) => pair.join('='))]
    return shell('nsenter', [...enter, ...env, process.execPath, CLI, ...words], input)
  }

  #record(child: ChildProcess, run: Run): void {
    for (const input of [child.stdout, child.stderr].filter((stream) => stream !== null))
      createInterface({ input }).on('line', (text) => {
        run.lines.push({ atMs: Date.now(), text })
        this.#log(text)
      })
    this.#closed = once(child, 'close').then(([code, signal]) => {
      run.status = code ?? signal
      this.#log(`exits with ${run.status}`)
    })
  }

  #log(text: string): void {
    appendFileSync(`${this.#folder}/log`, `${new Date().toISOString()} ${this.name}: ${text}\n`)
  }
}

/** The variables that have a literal value. */
function variablesOf(manifest: string): Record<string, string> {
  const rows = readFileSync(manifest, 'utf8').matchAll(/\{ name: (\w+), value: "?(.*?)"? \}/g)
  return Object.fromEntries([...rows].map(([, name, value]) => [name, value]))
}
