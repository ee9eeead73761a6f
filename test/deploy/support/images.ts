// Builds images from Dockerfiles, in a store of its own that is removed at the end.

import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { basePath, writeBaseImage } from './base-image.ts'
import { requireDisposableMachine } from './disposable.ts'
import { env } from './tools.ts'

const HUB = 'docker.io/library'
const CONFIG = `[engine]
cgroup_manager = "cgroupfs"
runtime = "runc"
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
log_driver = "k8s-file"
`

export class Images implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'hearsay-images-'))
  /** With these flags and variables podman uses this store. */
  readonly flags: readonly string[] = [
    ...['--root', join(this.#folder, 'store'), '--runroot', join(this.#folder, 'run')],
    ...['--storage-driver', 'overlay'],
  ]
  readonly env = { ...env, CONTAINERS_CONF: join(this.#folder, 'containers.conf') }

  static async open(): Promise<Images> {
    requireDisposableMachine()
    const images = new Images()
    writeFileSync(images.env.CONTAINERS_CONF, CONFIG)
    const archive = join(images.#folder, 'base.tar')
    await writeBaseImage(archive)
    await images.#podman(
      'import',
      '--change',
      `ENV PATH=${basePath}`,
      archive,
      `${HUB}/node:26-slim`,
    )
    return images
  }

  /** Builds a Dockerfile as `docker build` does, with the packages that npm has stored here. */
  async build(name: string, dockerfile: string, context: string): Promise<void> {
    const npm = join(homedir(), '.npm')
    const ignored = `${dockerfile}.dockerignore`
    await this.#podman(
      ...['build', '--tag', `${HUB}/${name}`, '--file', dockerfile],
      ...(existsSync(ignored) ? ['--ignorefile', ignored] : []),
      ...['--volume', `${npm}:/root/.npm`],
      ...['--pull=never', '--layers=false', '--isolation=chroot', '--network=host', context],
    )
  }

  /** Writes images to an archive that other container engines read. */
  async save(archive: string, ...names: readonly string[]): Promise<void> {
    await this.#podman(
      'save',
      '--multi-image-archive',
      '--output',
      archive,
      ...names.map((name) => `${HUB}/${name}`),
    )
  }

  async #podman(...words: readonly string[]): Promise<void> {
    const options = { env: this.env, maxBuffer: 2 ** 26 }
    await promisify(execFile)('podman', [...this.flags, ...words], options)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
