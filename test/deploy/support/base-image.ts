// A stand-in for the base image `node:26-slim`, which tests cannot pull everywhere: Node.js, npm and a
// few programs of this machine, with the libraries that they load.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { env } from './tools.ts'

const run = promisify(execFile)
const PROGRAMS = ['cat', 'chown', 'cp', 'env', 'id', 'ldd', 'ls', 'mkdir', 'rm', 'sh', 'sleep']
/** Names of users and hosts; empty folders for temporary files. */
const FILES = ['/etc/passwd', '/etc/nsswitch.conf', '/tmp', '/var/tmp']

export const basePath = `/usr/local/bin:/usr/bin:/bin:${dirname(process.execPath)}`

/** Writes the files of the image to an archive. */
export async function writeBaseImage(archive: string): Promise<void> {
  const programs = [process.execPath, '/bin/sh', ...(await Promise.all(PROGRAMS.map(which)))]
  const files = [...FILES, ...programs, ...(await librariesOf(programs)), ...(await npmSettings())]
  const tar = ['--file', archive, '--directory', '/', '--no-recursion']
  await run('tar', ['--create', '--dereference', ...tar, ...new Set(files.map(relative))])
  const npm = [await which('npm'), `${await npmSays('root', '--global')}/npm`]
  await run('tar', ['--append', '--file', archive, '--directory', '/', ...npm.map(relative)])
}

const relative = (path: string) => path.replace(/^\//, '')

async function which(program: string): Promise<string> {
  return (await run('which', [program], { env })).stdout.trim()
}

async function npmSays(...words: readonly string[]): Promise<string> {
  return (await run('npm', words)).stdout.trim()
}

/** The libraries that the programs name, and those of the C library that they load later. */
async function librariesOf(programs: readonly string[]): Promise<readonly string[]> {
  const named = await Promise.all(
    programs.map((program) => run('ldd', [program]).catch(() => ({ stdout: '' }))),
  )
  const later = await run('dpkg', ['--listfiles', 'libc6'])
  const found = [...named, later].flatMap(({ stdout }) => stdout.match(/\/\S+\.so\b\S*/g) ?? [])
  return found.filter((path) => !path.endsWith('.d'))
}

/** The settings with which npm finds its registry on this machine. */
async function npmSettings(): Promise<readonly string[]> {
  const keys = ['globalconfig', 'userconfig', 'cafile']
  const paths = await Promise.all(keys.map((key) => npmSays('config', 'get', key)))
  return paths.filter((path) => existsSync(path))
}
