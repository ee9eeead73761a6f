// Refuses versions of other packages that an adapter does not support. npm checks the ranges of
// peers itself, but other package managers only warn.

import { configError } from '../host/base/texts.ts'

/** A test compares these with `peerDependencies`, and with the versions in test/adapters/oldest. */
export const OLDEST = {
  '@fastify/rate-limit': '8.1.0',
  '@nestjs/schedule': '4.0.0',
  '@nestjs/throttler': '5.0.0',
  croner: '8.0.0',
  'express-rate-limit': '6.0.0',
  'graphql-subscriptions': '1.1.0',
  'hono-rate-limiter': '0.4.0',
  mqemitter: '4.0.0',
  next: '14.2.5',
  'node-cron': '4.5.0',
  'rate-limiter-flexible': '2.0.0',
  'socket.io-adapter': '2.4.0',
} as const

type Name = keyof typeof OLDEST

const accepted = new Set<Name>()

/** Throws `HEARSAY_CONFIG` if the version of a peer is too old. */
export function checkVersion(name: Name): void {
  refuseOld(name, installedVersion(name))
}

/**
 * The same for a package that only the application imports. In a workspace, the copy beside hearsay may
 * belong to another project, so a newer one beside the main script or the working directory counts.
 */
export function checkAppVersion(name: Name): void {
  if (accepted.has(name)) return
  const origins = [import.meta.url, process.argv[1], `${process.cwd()}/`]
  const versions = origins.flatMap((from) => installedVersion(name, from) ?? [])
  refuseOld(name, versions.sort((a, b) => rank(b) - rank(a))[0])
  accepted.add(name)
}

/** False if the version is unknown. */
export function isAtLeast(name: string, version: string): boolean {
  return rank(installedVersion(name) ?? '0.0.0') >= rank(version)
}

function refuseOld(name: Name, version: string | undefined): void {
  if (version === undefined || rank(version) >= rank(OLDEST[name])) return
  throw configError(`${name} ${version} is too old for hearsay; install ${OLDEST[name]} or later`)
}

/** Undefined in a bundle, which has no manifests. */
function installedVersion(name: string, from = import.meta.url): string | undefined {
  try {
    // With an import, the bundler would also put these modules into code that browsers load.
    const { createRequire } = process.getBuiltinModule('node:module')
    const { existsSync } = process.getBuiltinModule('node:fs')
    const load = createRequire(from)
    const manifest = `${name}/package.json`
    // The `exports` of some packages hide their manifest, except from a full path.
    const paths = load.resolve.paths(name)?.map((folder) => `${folder}/${manifest}`)
    return load(paths?.find(existsSync) ?? manifest).version
  } catch {
    return undefined
  }
}

function rank(version: string): number {
  return version.split(/[.+-]/, 3).reduce((sum, part) => sum * 10_000 + Number(part), 0)
}
