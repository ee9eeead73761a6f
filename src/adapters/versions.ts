// Refuses versions of other packages that an adapter does not support. npm checks the ranges of
// peers itself, but other package managers only warn.

import { wrong } from '../host/texts.ts'

/** A test compares these with `peerDependencies`, and with the versions in test/adapters/oldest. */
export const OLDEST = {
  '@nestjs/throttler': '5.0.0',
  'graphql-subscriptions': '1.1.0',
  mqemitter: '4.0.0',
  next: '14.2.5',
  'rate-limiter-flexible': '2.0.0',
  'socket.io-adapter': '2.4.0',
} as const

/** Throws `HEARSAY_CONFIG` if the installed version is too old. */
export function checkVersion(name: keyof typeof OLDEST): void {
  const version = installedVersion(name)
  if (version === undefined || rank(version) >= rank(OLDEST[name])) return
  throw wrong(`${name} ${version} is too old for hearsay; install ${OLDEST[name]} or later`)
}

/** False if the version is unknown. */
export function isAtLeast(name: string, version: string): boolean {
  return rank(installedVersion(name) ?? '0.0.0') >= rank(version)
}

/** Undefined in a bundle, which has no manifests. */
function installedVersion(name: string): string | undefined {
  try {
    // With an import, the bundler would also put this module into code that browsers load.
    const { createRequire } = process.getBuiltinModule('node:module')
    return createRequire(import.meta.url)(`${name}/package.json`).version
  } catch {
    return undefined
  }
}

function rank(version: string): number {
  return version.split(/[.+-]/, 3).reduce((sum, part) => sum * 10_000 + Number(part), 0)
}
