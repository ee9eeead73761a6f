// Runs real programs as child processes, with a limited log of their output, and stops all of them
// when the test run ends.

import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Line } from './calm.ts'
import { until } from './waiting.ts'

const LINES_MAX = 50_000

const running = new Set<ChildProcess>()
const folders: string[] = []
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL')
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

/** An agent refuses variables with its prefix that it does not know. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('HEARSAY_INTEROP_')),
)

/** A started program. */
export class Program {
  readonly name: string
  /** Standard output and standard error, in the order they came. */
  readonly lines: string[] = []
  /** When each of the lines arrived. */
  readonly #arrivedMs: number[] = []
  readonly #child: ChildProcess
  #ended = false

  constructor(name: string, command: string, words: readonly string[]) {
    this.name = name
    this.#child = spawn(command, words, { env, stdio: ['pipe', 'pipe', 'pipe'] })
    running.add(this.#child)
    this.#child.on('error', (error) => this.#end(`did not start: ${error.message}`))
    this.#child.on('exit', (code, signal) => this.#end(`ended: ${signal ?? `exit ${code}`}`))
    // Writing to a program that is just ending is not an error.
    this.#child.stdin?.on('error', () => {})
    for (const stream of [this.#child.stdout, this.#child.stderr]) this.#collect(stream)
  }

  get ended(): boolean {
    return this.#ended
  }

  /** Writes a line to its standard input. */
  tell(line: string): void {
    this.#child.stdin?.write(`${line}\n`)
  }

  signal(signal: NodeJS.Signals): void {
    if (!this.#ended) this.#child.kill(signal)
  }

  /** Ends it: at once by `SIGKILL`, or by a signal it may answer in its own time, at most 15 s. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.signal(signal)
    await until(`${this.name} has ended`, () => this.#ended, 15_000)
  }

  /** Lines that match, for messages. */
  grep(pattern: RegExp): readonly string[] {
    return this.lines.filter((line) => pattern.test(line))
  }

  /** The same with their times. */
  grepTimed(pattern: RegExp): readonly Line[] {
    const all = this.lines.map((text, at) => ({ atMs: this.#arrivedMs[at] ?? 0, text }))
    return all.filter(({ text }) => pattern.test(text))
  }

  #add(lines: readonly string[]): void {
    this.lines.push(...lines)
    this.#arrivedMs.push(...lines.map(() => Date.now()))
    for (const list of [this.lines, this.#arrivedMs]) list.splice(0, list.length - LINES_MAX)
  }

  #collect(stream: NodeJS.ReadableStream | null): void {
    let rest = ''
    stream?.setEncoding('utf8')
    stream?.on('data', (text: string) => {
      const parts = (rest + text).split('\n')
      rest = parts.pop() ?? ''
      this.#add(parts)
    })
  }

  #end(how: string): void {
    if (this.#ended) return
    this.#ended = true
    this.#add([`[${this.name} ${how}]`])
    running.delete(this.#child)
  }
}

/**
 * Runs a command to its end and resolves to its standard output; rejects with both outputs if it
 * failed. Never waits on it synchronously: our nodes in this process must go on answering.
 */
export function run(
  command: string,
  words: readonly string[],
  options: { readonly cwd?: string; readonly env?: Readonly<Record<string, string>> } = {},
): Promise<string> {
  const settings = { cwd: options.cwd, env: { ...process.env, ...options.env }, timeout: 600_000 }
  return new Promise((resolve, reject) => {
    execFile(command, [...words], settings, (error, stdout, stderr) => {
      if (error === null) resolve(stdout)
      else reject(new Error(`${command} ${words.join(' ')}: ${error.message}\n${stdout}${stderr}`))
    })
  })
}

/** A folder of its own under the temporary one, removed when the test run ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-interop-'))
  folders.push(folder)
  return folder
}
