// Builds and starts the applications of the manual's page on frameworks. Their code comes from that
// page. `test/adapters/frameworks` has only the packages, and the files that any new project has.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname } from 'node:path'
import { vi } from 'vitest'
import { FRAMEWORKS_PAGE, programOf, root } from '../../docs/pages.ts'
import { addHearsay, install } from './install.ts'
import { NEWEST } from './project.ts'
import { freshState } from './state.ts'

const SOURCES = `${NEWEST}/frameworks`
const PROJECT = `${root}build/frameworks`
/** Only guards against a hang. */
export const PATIENT = { timeout: 180_000, interval: 100 }

export interface Framework {
  readonly name: string
  /** Its folder in `test/adapters/frameworks`. */
  readonly skeleton: string
  /** The blocks of the page, besides `cluster.js`. */
  readonly files: readonly string[]
  /** The arguments of `node`. */
  readonly build: readonly string[]
  readonly start: readonly string[]
  /** The only folder that its servers get, if the build copies the packages into it. */
  readonly output?: string
  /** The exit status after SIGTERM. */
  readonly status: number
}

/** Not in the setup of all adapters, so that only this test waits for these packages. */
export function installFrameworks(): void {
  for (const name of ['package.json', 'package-lock.json']) {
    cpSync(`${SOURCES}/${name}`, `${PROJECT}/${name}`)
  }
  install(PROJECT)
  addHearsay(PROJECT)
}

/** A build or a server. */
export class Process {
  /** Both of its streams. */
  output = ''
  /** The exit status, or the signal that ended it. */
  status: number | string | undefined
  readonly #ended: Promise<number | string>
  readonly #child: ChildProcessWithoutNullStreams

  constructor(words: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    this.#child = spawn(process.execPath, words, { cwd, env })
    this.#ended = once(this.#child, 'close').then(
      ([code, signal]) => (this.status = code ?? signal),
    )
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream.on('data', (text) => (this.output += text))
    }
  }

  /** Resolves once the server has printed it. */
  async url(): Promise<string> {
    const pattern = /http:\/\/127\.0\.0\.1:\d+(?=\s)/
    await vi.waitUntil(() => this.status !== undefined || pattern.test(this.output), PATIENT)
    const [url] = pattern.exec(this.output) ?? []
    if (url === undefined)
      throw new Error(`the server ended with ${this.status} before it had a port`)
    return url
  }

  stop(signal: NodeJS.Signals): Promise<number | string> {
    this.#child.kill(signal)
    return this.#ended
  }
}

export class App implements AsyncDisposable {
  readonly processes: Process[] = []
  readonly #folder = `${PROJECT}/app`
  readonly #sockets = `${PROJECT}/sockets`
  /** No packages are installed above it. */
  readonly #elsewhere = mkdtempSync(`${tmpdir()}/hearsay-app-`)
  readonly #framework: Framework
  readonly #env: NodeJS.ProcessEnv

  /** Writes the files. The build and the servers get the same settings. */
  constructor(framework: Framework, settings: NodeJS.ProcessEnv) {
    const { skeleton, files } = framework
    this.#framework = framework
    rmSync(this.#folder, { recursive: true, force: true })
    cpSync(`${SOURCES}/${skeleton}`, this.#folder, { recursive: true })
    const { dependencies } = JSON.parse(readFileSync(`${SOURCES}/package.json`, 'utf8'))
    const manifest = { type: 'module', dependencies: { hearsay: '*', ...dependencies } }
    writeFileSync(`${this.#folder}/package.json`, JSON.stringify(manifest))
    for (const name of ['cluster.js', ...files]) {
      const path = `${this.#folder}/${name}`
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, programOf(FRAMEWORKS_PAGE, name).code)
    }
    writeFileSync(this.#sockets, '')
    // The variables of Vitest would make Nuxt build for a test.
    const { PATH, HOME } = process.env
    this.#env = {
      ...{ PATH, HOME, NODE_ENV: 'production', NO_COLOR: '1', HOST: '127.0.0.1', PORT: '0' },
      ...{ NEXT_TELEMETRY_DISABLED: '1', NUXT_TELEMETRY_DISABLED: '1' },
      NODE_OPTIONS: `--require ${JSON.stringify(`${SOURCES}/note-sockets.cjs`)}`,
      SOCKETS: this.#sockets,
      ...freshState(),
      ...settings,
    }
  }

  build(): Process {
    return this.#run(this.#framework.build, this.#folder)
  }

  serve(): Process {
    const { start, output } = this.#framework
    if (output === undefined) return this.#run(start, this.#folder)
    const copy = `${this.#elsewhere}/${output}`
    if (!existsSync(copy))
      cpSync(`${this.#folder}/${output}`, copy, { recursive: true, verbatimSymlinks: true })
    return this.#run(start, this.#elsewhere)
  }

  #run(words: readonly string[], cwd: string): Process {
    const one = new Process(words, cwd, this.#env)
    this.processes.push(one)
    return one
  }

  /** The command of each process that has opened a UDP socket, once for each socket. */
  sockets(): readonly string[] {
    return readFileSync(this.#sockets, 'utf8').match(/.+/g) ?? []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.processes.map((one) => one.stop('SIGKILL')))
    rmSync(this.#elsewhere, { recursive: true, force: true })
  }
}
