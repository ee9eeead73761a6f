// Copies an example out of a clone and installs it, by the first commands of its page.
// The clone is a temporary one, since those commands write beside it.

import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect } from 'vitest'
import { page, root } from '../../docs/pages.ts'
import { stateIn } from '../../systems.ts'
import { Example } from './example.ts'

/** All that `npm pack` needs of a built clone. */
const CLONED = ['package.json', 'README.md', 'scripts', 'dist', 'examples']
const QUICKLY = { SKIP_BUILD: '1', npm_config_prefer_offline: 'true', npm_config_audit: 'false' }

export class Copy {
  /** The shell blocks of the page after the one that installs. */
  readonly steps: readonly string[]
  /** Known once the tests begin. */
  folder = ''
  #home = ''

  /** The copy lasts for the tests of the calling file. */
  constructor(name: string) {
    const [install = '', ...steps] = page(`examples/${name}/README.md`)
      .blocks.filter(({ language }) => language === 'sh')
      .map(({ code }) => code)
    this.steps = steps
    beforeAll(() => this.#install(install))
    afterAll(() => rmSync(this.#home, { recursive: true, force: true }))
  }

  start(commands = '', env: Readonly<Record<string, string>> = {}): Example {
    const state = stateIn(join(this.#home, 'state'))
    return new Example(this.folder, commands, { ...QUICKLY, ...state, ...env })
  }

  /** Runs commands that must succeed, and resolves with their output. */
  async run(commands = '', env: Readonly<Record<string, string>> = {}): Promise<string> {
    await using shell = this.start(commands, env)
    expect(await shell.status(), shell.output).toBe(0)
    return shell.output
  }

  /** Runs lines such as `curl URL   # answer`, and checks each answer. */
  async ask(lines = ''): Promise<void> {
    for (const line of lines.trimEnd().split('\n')) {
      const [command, answer = ''] = line.split(/ +# /)
      expect(await this.run(`curl() { command curl -sS "$@"; }; ${command}`)).toContain(answer)
    }
  }

  read(path: string): string {
    return readFileSync(join(this.folder, path), 'utf8')
  }

  async #install(commands: string): Promise<void> {
    this.#home = mkdtempSync(join(tmpdir(), 'hearsay-copy-'))
    this.folder = join(this.#home, 'hearsay')
    const filter = (path: string) => !path.endsWith('node_modules')
    for (const name of CLONED)
      cpSync(join(root, name), join(this.folder, name), { recursive: true, filter })
    symlinkSync(join(root, 'node_modules'), join(this.folder, 'node_modules'))
    const clone = this.folder
    this.folder = (await this.run(`${commands}pwd`)).match(/^\/.*$/gm)?.at(-1) ?? clone
    // The copy must not depend on the clone.
    rmSync(clone, { recursive: true })
  }
}
