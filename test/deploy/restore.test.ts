// Runs the page's commands for backup and restore in a shell, with the real `hearsay`. Shell functions
// stand for `kubectl` and `docker`: they note each call, and use folders as volumes.

import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { backUp } from '../../src/node/backup.ts'
import { page, root } from '../docs/pages.ts'
import { CHANGES, stateFileOf } from '../node/state-files.ts'
import { HAS_UNIX_SHELL } from '../systems.ts'

const STAND_INS = `
hearsay() { "${process.execPath}" "${join(root, 'dist/agent/main.js')}" "$@"; }
cat() { head -c "$LEAVING_BYTES" "$@"; }
inside() {
  if [ "$2" = doctor ]; then echo 'ok  disk  the data folder is written on hearsay-store-0'; return; fi
  for word; do shift; set -- "$@" "$(echo "$word" | sed 's|/data/hearsay|volume|g')"; done
  head -c "$ARRIVING_BYTES" | (export HEARSAY_DATA_DIR=volume; "$@")
}
kubectl() {
  echo "$*" >> calls
  if [ "$1" = exec ]; then while [ "$1" != -- ]; do shift; done; shift; inside "$@"; fi
}
docker() {
  echo "$*" >> calls
  if [ "$2" = exec ]; then shift 4; inside "$@"
  elif [ "$2" = run ]; then program=$6; shift 7; inside "$program" "$@"; fi
}`
const DELETION = /pvc\/|volume rm/
const OLD = Buffer.from('the earlier file')

let inUse: Buffer
let whole: Buffer
beforeAll(async () => {
  inUse = await stateFileOf({ name: 'hearsay-store-0', label: 'shop' }, 200)
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-backup-'))
  writeFileSync(join(folder, 'hearsay.state'), inUse)
  await backUp(folder, join(folder, 'backup'), 0)
  whole = readFileSync(join(folder, 'backup'))
  rmSync(folder, { recursive: true })
})

function runBlock(
  holding: string,
  given: { local: Buffer; volume: Buffer; arriving?: number; leaving?: number },
) {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-restore-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [local, volume] = [join(folder, 'hearsay.state'), join(folder, 'volume/hearsay.state')]
  mkdirSync(join(folder, 'volume'))
  writeFileSync(local, given.local)
  writeFileSync(volume, given.volume)
  const { code = 'false' } =
    page('deploy/README.md').blocks.find((block) => block.code.includes(holding)) ?? {}
  const env = {
    PATH: process.env.PATH,
    ARRIVING_BYTES: String(given.arriving ?? 1e9),
    LEAVING_BYTES: String(given.leaving ?? 1e9),
  }
  const { status, stdout } = spawnSync('sh', ['-c', `${STAND_INS}\n${code}`], { cwd: folder, env })
  const calls = existsSync(join(folder, 'calls')) ? readFileSync(join(folder, 'calls'), 'utf8') : ''
  const files = { local: readFileSync(local), volume: readFileSync(volume) }
  const modes = [local, volume].map((file) => statSync(file).mode & 0o777)
  return { modes, status, out: String(stdout), calls, ...files }
}

describe.runIf(HAS_UNIX_SHELL).each([
  ['Kubernetes', 'kubectl exec hearsay-store-0 -- cat', 'kubectl scale'],
  ['Compose', 'docker compose exec -T store-0 cat', 'docker compose down'],
])('with %s', (_, backup, restore) => {
  const damaged = () => CHANGES['Windows line ends'](whole)

  test('a backup has all values, and only its owner can read it', () => {
    const out = expect.stringMatching(/hearsay\.new.* 200 shared values/)
    const result = runBlock(backup, { local: OLD, volume: inUse })
    expect(result).toMatchObject({ status: 0, out })
    expect(result.local).not.toEqual(OLD)
    expect(result.modes[0]).toBe(0o600)
  })

  test('a copy that is cut on its way does not replace the earlier backup', () => {
    const result = runBlock(backup, { local: OLD, volume: inUse, leaving: 1000 })
    expect(result).toMatchObject({ status: 1, local: OLD })
  })

  test('a damaged file does not replace the earlier backup', () => {
    const result = runBlock(backup, { local: OLD, volume: damaged() })
    expect(result).toMatchObject({ status: 1, local: OLD })
  })

  test('a whole backup replaces the file, and the other volumes are deleted', () => {
    const result = runBlock(restore, { local: whole, volume: OLD })
    expect(result).toMatchObject({
      status: 0,
      volume: whole,
      calls: expect.stringMatching(DELETION),
    })
    expect(result.modes[1]).toBe(0o600)
  })

  test('a damaged backup stops the restore before it stops a member', () => {
    const result = runBlock(restore, { local: damaged(), volume: OLD })
    expect(result).toMatchObject({ status: 1, volume: OLD, calls: '' })
  })

  test('a backup that is cut on its way replaces and deletes nothing', () => {
    const result = runBlock(restore, { local: whole, volume: OLD, arriving: 1000 })
    const calls = expect.not.stringMatching(DELETION)
    expect(result).toMatchObject({ status: 1, volume: OLD, calls })
  })
})
