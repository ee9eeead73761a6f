// Runs an example as a reader does: one command, and Ctrl-C at the end. Tests wait for what it prints.

import { execFile, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { root } from '../../docs/pages.ts'

const INSTALL = ['ci', '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund']
const WAIT_MS = 120_000

const running = new Set<Example>()
process.once('exit', () => {
  for (const example of running) example.signal('SIGKILL')
})

/** Installs the packages of an example inside the repository, as its lock file lists them. */
export async function install(name: string): Promise<void> {
  await promisify(execFile)('npm', INSTALL, { cwd: join(root, 'examples', name) })
}

/** A running example. Disposing of it presses Ctrl-C and waits for its end. */
export class Example implements AsyncDisposable {
  readonly #lines: string[] = []
  readonly #changes = new EventEmitter()
  readonly #child
  readonly #ended: Promise<unknown>
  #hasEnded = false

  /** Starts shell commands in a folder. A relative path begins in `examples`. */
  constructor(folder: string, commands: string, env: Readonly<Record<string, string>> = {}) {
    this.#child = spawn('bash', ['-ec', commands], {
      cwd: resolve(root, 'examples', folder),
      env: { ...process.env, ...env },
      stdio: 'pipe',
      // A process group of its own, as a shell gives to each command.
      detached: true,
    })
    for (const input of [this.#child.stdout, this.#child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        this.#lines.push(line)
        this.#changes.emit('change')
      })
    }
    running.add(this)
    // `close` comes when all processes of the example have closed their output.
    this.#ended = once(this.#child, 'close').then(() => {
      this.#hasEnded = true
      running.delete(this)
      this.#changes.emit('change')
    })
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  get output(): string {
    return this.#lines.join('\n')
  }

  /** Resolves with the exit status; null after a signal that it did not handle. */
  async status(): Promise<number | null> {
    await this.#ended
    return this.#child.exitCode
  }

  /** Types a line. */
  type(text: string): void {
    this.#child.stdin.write(`${text}\n`)
  }

  /** Resolves once `count` lines match a pattern, with its first group in each. */
  async prints(pattern: RegExp, count = 1): Promise<readonly string[]> {
    const signal = AbortSignal.timeout(WAIT_MS)
    for (;;) {
      const found = this.#lines.map((line) => pattern.exec(line)).filter((match) => match !== null)
      if (found.length >= count) return found.map(([all, group = all]) => group)
      if (this.#hasEnded) throw new Error(`it has ended without ${pattern}:\n${this.output}`)
      await once(this.#changes, 'change', { signal }).catch(() => {
        throw new Error(`it does not print ${pattern}:\n${this.output}`)
      })
    }
  }

  /** Sends a signal to all its processes, as Ctrl-C does, or to the one that was started. */
  signal(name: NodeJS.Signals, to: 'all' | 'first' = 'all'): void {
    const { pid } = this.#child
    if (this.#hasEnded || pid === undefined) return
    process.kill(to === 'all' ? -pid : pid, name)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.signal('SIGINT')
    await this.#ended
  }
}
