// Builds an earlier release of hearsay from the history of this repository, and runs members of any
// release as processes.

import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Program, run } from './program.ts'
import { until } from './waiting.ts'

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const TSC = join(ROOT, 'node_modules', '.bin', 'tsc')
const MEMBER = fileURLToPath(new URL('./member.mjs', import.meta.url))

/** The commits that were released, oldest first. */
export const RELEASES = ['32a68c5', '2948638', '2e9a36f', '2717ceb'] as const

/** The built package of today. */
export const TODAY = join(ROOT, 'dist')

/** Builds the release of a commit, once, and returns the folder of its built package. */
export async function buildRelease(commit: string): Promise<string> {
  const folder = join(ROOT, 'build', 'releases', commit)
  if (existsSync(folder)) return join(folder, 'dist')
  const draft = `${folder}.${process.pid}`
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  await run('sh', ['-c', `git archive ${commit} | tar -x -C '${draft}'`], { cwd: ROOT })
  symlinkSync(join(ROOT, 'node_modules'), join(draft, 'node_modules'))
  // Its types were checked when it landed. Without the check, the same files take half the time.
  await run(TSC, ['-b', 'src', '--noCheck'], { cwd: draft })
  // Members need no web pages. The first release has no bundler.
  const bundler = join(draft, 'scripts', 'build-lib.mjs')
  if (existsSync(bundler)) await run(process.execPath, [bundler], { cwd: draft })
  // Another test may have built it meanwhile.
  if (existsSync(folder)) rmSync(draft, { recursive: true, force: true })
  else renameSync(draft, folder)
  return join(folder, 'dist')
}

/** Builds the files in the work tree. */
export async function buildToday(): Promise<string> {
  await run('npm', ['run', '--silent', 'build:lib'], { cwd: ROOT })
  return TODAY
}

export interface HeardEvent {
  readonly kind: string
  readonly name: string
  readonly text?: string
  readonly author?: string
}

/** A member in a process of its own, of whatever release. */
export class ReleaseMember {
  readonly name: string
  readonly #program: Program
  readonly #parsed: Answer[] = []
  #calls = 0

  constructor(
    dist: string,
    options: { readonly name: string } & Readonly<Record<string, unknown>>,
  ) {
    this.name = options.name
    this.#program = new Program(options.name, process.execPath, [
      MEMBER,
      dist,
      JSON.stringify(options),
    ])
  }

  /** Calls a function of member.mjs there and waits for its answer. */
  async ask(call: string, ...given: readonly unknown[]): Promise<unknown> {
    const id = ++this.#calls
    this.#program.tell(JSON.stringify({ id, call, given }))
    const answer = await until(
      `${this.name} answers ${call}`,
      () => this.#records().find((record) => record.id === id),
      20_000,
    ).catch((error: Error) => {
      throw new Error([error.message, ...this.complaints().slice(-20)].join('\n'))
    })
    if (answer.error !== undefined) throw new Error(`${this.name}, ${call}: ${answer.error}`)
    return answer.result
  }

  /** The events that it has received so far. */
  events(kind: string): readonly HeardEvent[] {
    return this.#records().flatMap(({ event }) => (event?.kind === kind ? [event] : []))
  }

  /** Its other output: errors and warnings. */
  complaints(): readonly string[] {
    return this.#program.lines.filter((line) => !line.startsWith('{'))
  }

  async kill(): Promise<void> {
    await this.#program.stop('SIGKILL')
  }

  #records(): readonly Answer[] {
    const added = this.#program.grep(/^\{/).slice(this.#parsed.length)
    for (const line of added) this.#parsed.push(JSON.parse(line))
    return this.#parsed
  }
}

interface Answer {
  readonly id?: number
  readonly result?: unknown
  readonly error?: string
  readonly event?: HeardEvent
}
