// Builds and runs a small Go program with a node of the newest memberlist, which supports labels.

import { mkdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Program, run } from './program.ts'
import { START_MS, until } from './waiting.ts'

const source = fileURLToPath(new URL('../go-label-peer/', import.meta.url))

interface Line {
  readonly kind: string
  readonly name?: string
  readonly text?: string
  readonly members?: readonly { readonly name: string; readonly address: string }[]
}

/** Builds the program and returns its path. The first build can take minutes on a busy machine. */
export async function buildLabelPeer(go: string): Promise<string> {
  const folder = join(tmpdir(), 'hearsay-interop-build')
  mkdirSync(folder, { recursive: true })
  const path = join(folder, `go-label-peer-${process.pid}`)
  await run(go, ['build', '-o', path, '.'], {
    cwd: source,
    env: { GOFLAGS: '-mod=mod', GO111MODULE: 'on', GOWORK: 'off', GOTOOLCHAIN: 'local' },
  })
  return path
}

/** One memberlist node. */
export class LabelPeer {
  readonly name: string
  readonly address: string
  readonly program: Program

  constructor(
    path: string,
    options: {
      readonly name: string
      readonly host: string
      readonly label: string
      readonly join?: string | undefined
      readonly key?: string | undefined
    },
  ) {
    this.name = options.name
    this.address = `${options.host}:7946`
    this.program = new Program(options.name, path, [
      `-name=${options.name}`,
      `-bind=${options.host}`,
      `-label=${options.label}`,
      ...(options.join === undefined ? [] : [`-join=${options.join}`]),
      ...(options.key === undefined ? [] : [`-key=${options.key}`]),
    ])
  }

  async ready(): Promise<void> {
    await until(`${this.name} is ready`, () => this.reports('ready').length > 0, START_MS)
  }

  /** Everything it reported of a kind: join, update, gone (left or failed), message, members */
  reports(kind: string): readonly Line[] {
    const lines = this.program.lines.filter((line) => line.startsWith('{'))
    return lines.map((line): Line => JSON.parse(line)).filter((line) => line.kind === kind)
  }

  /** The names it holds alive, sorted. */
  async alive(): Promise<readonly string[]> {
    const before = this.reports('members').length
    this.program.tell('members')
    await until(
      `${this.name} lists its members`,
      () => this.reports('members').length > before,
      5000,
    )
    const members = this.reports('members').at(-1)?.members ?? []
    return members.map((member) => member.name).sort()
  }
}
