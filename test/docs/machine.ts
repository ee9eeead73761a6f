// Runs the programs of the pages as printed, several at once, each with its own terminal. Their
// nodes use only loopback, join each other, and detect a crash quickly.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { inspect } from 'node:util'
import * as hearsay from '../../src/index.ts'
import { type Block, blockPath, page, writeScratch } from './pages.ts'

const FAST: hearsay.NodeOptions = { probeIntervalMs: 100, probeTimeoutMs: 40, suspicionMult: 2 }

type Listener = (...values: readonly unknown[]) => unknown
type Modules = Readonly<Record<string, object>>

/** The environment of a program. */
interface Surroundings {
  readonly modules: Modules
  readonly process: object
  readonly console: object
}

type Program = (surroundings: Surroundings) => Promise<void>

/** The program of a block; the files that it imports are those of its page. */
async function load(block: Block, replaced: readonly string[]): Promise<Program> {
  for (const one of page(block.page).blocks) {
    if (/^export /m.test(one.code)) writeScratch(`run/${blockPath(one)}`, one.code)
  }
  const kept: string[] = []
  const body = block.code.replace(/^import (.+) from '(.+)'$/gm, (line, names, from) => {
    if (!replaced.includes(from) || names.startsWith('type ')) {
      kept.push(line)
      return ''
    }
    const values = names.replaceAll(/\btype \w+,? ?/g, '')
    return `const ${values} = modules['${from}']`
  })
  const head = `${kept.join('\n')}\nexport async function run(surroundings) {\nconst { modules, process, console } = surroundings\n`
  const text = `${head}${body.replaceAll(/^export (default )?/gm, '')}}\n`
  const path = blockPath(block).replace(/(\.\w+)$/, '.program$1')
  const loaded = await import(pathToFileURL(writeScratch(`run/${path}`, text)).href)
  return loaded.run
}

/** A program that runs. */
export class Terminal {
  readonly lines: string[] = []
  readonly ended: Promise<void>
  readonly #listeners = new Map<string, Listener[]>()
  readonly #waiting = new Set<() => void>()
  #node: hearsay.Node | undefined

  constructor(program: Program, pid: number, env: object, machine: Machine) {
    const on = (kind: string, listener: Listener) => {
      this.#listeners.set(kind, [...(this.#listeners.get(kind) ?? []), listener])
    }
    const createNode = async (options: hearsay.NodeOptions = {}) => {
      this.#node = await machine.createNode(options)
      this.#wake()
      return this.#node
    }
    this.ended = program({
      modules: { ...machine.modules, hearsay: { ...hearsay, createNode } },
      process: {
        pid,
        env,
        argv: [],
        once: on,
        on,
        exit: () => {},
        stdin: { on },
        stdout: { isTTY: true },
      },
      console: { log: (...values: readonly unknown[]) => this.#print(values) },
    })
    this.ended.catch(() => this.#wake())
  }

  /** Types a line. */
  type(text: string): void {
    this.#emit('data', Buffer.from(`${text}\n`))
  }

  /** Sends the process a signal. */
  signal(name: string): void {
    this.#emit(name)
  }

  /** Resolves once its node runs. */
  async starts(): Promise<void> {
    await this.#until(() => this.#node !== undefined)
  }

  /** Ends the process without a leave. */
  async crash(): Promise<void> {
    await this.#node?.close()
  }

  /** Resolves once the program has printed these lines, in this order; rejects if it fails. */
  async shows(text: string): Promise<void> {
    const wanted = text.trimEnd().split('\n')
    await this.#until(() => {
      let at = 0
      for (const line of this.lines) if (line === wanted[at]) at++
      return at === wanted.length
    })
  }

  async #until(isSo: () => boolean): Promise<void> {
    const failure = this.ended.then(() => new Promise<never>(() => undefined))
    while (!isSo()) {
      await Promise.race([new Promise<void>((resolve) => this.#waiting.add(resolve)), failure])
    }
  }

  #print(values: readonly unknown[]): void {
    const texts = values.map((value) => (typeof value === 'string' ? value : inspect(value)))
    this.lines.push(...texts.join(' ').split('\n'))
    this.#wake()
  }

  #wake(): void {
    for (const resolve of this.#waiting) resolve()
    this.#waiting.clear()
  }

  #emit(kind: string, ...values: readonly unknown[]): void {
    for (const listener of this.#listeners.get(kind) ?? []) listener(...values)
  }
}

export class Machine {
  readonly modules: Modules
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-docs-'))
  readonly #env: object
  readonly #nodes: hearsay.Node[] = []
  #started = 0
  #lastStart: Promise<unknown> = Promise.resolve()

  constructor({ env = {}, modules = {} }: { env?: object; modules?: Modules } = {}) {
    this.#env = env
    this.modules = modules
  }

  /** Runs a program in a new terminal. */
  async open(block: Block): Promise<Terminal> {
    const program = await load(block, ['hearsay', ...Object.keys(this.modules)])
    return new Terminal(program, 100 + this.#started++, this.#env, this)
  }

  /** Like that of the library, but on loopback, at any free port, and joins the other programs. */
  createNode(options: hearsay.NodeOptions): Promise<hearsay.Node> {
    // One at a time, since each needs the addresses of the earlier ones.
    const node = this.#lastStart.then(() => this.#start(options))
    this.#lastStart = node.catch(() => undefined)
    return node
  }

  async #start(options: hearsay.NodeOptions): Promise<hearsay.Node> {
    const count = this.#nodes.length
    const { state } = options
    const node = await hearsay.createNode({
      name: count === 0 ? 'laptop' : `laptop-${7946 + count}`,
      ...FAST,
      ...options,
      label: options.label ?? '',
      bind: '127.0.0.1:0',
      advertise: undefined,
      join: this.#nodes.map(({ bound }) => bound),
      state: state?.dataDir ? { ...state, dataDir: join(this.#folder, state.dataDir) } : state,
    })
    this.#nodes.push(node)
    return node
  }

  /** Resolves once all nodes hold the state of the others, or have ended. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#nodes.map((node) => node.state.ready()))
  }

  /** Resolves once all nodes have ended by themselves. */
  async ended(): Promise<void> {
    await Promise.all(this.#nodes.map(({ closed }) => closed))
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close()))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
