// Judges the runtime. npm only warns of an old Node.js, which would fail at its first missing method.

import { HearsayError } from '../core/index.ts'

/** As `engines` in package.json. */
export const NODE_MIN = 26

type Versions = Readonly<Record<string, string | undefined>>

/** Bun and Deno report a version of Node.js too, which says nothing about their JavaScript. */
export function isNodeJs(versions: Versions): boolean {
  return versions.bun === undefined && versions.deno === undefined
}

export function isTooOld(versions: Versions): boolean {
  return isNodeJs(versions) && Number.parseInt(versions.node ?? '', 10) < NODE_MIN
}

export function checkRuntime(versions: Versions): void {
  if (!isTooOld(versions)) return
  const text = `hearsay needs Node.js ${NODE_MIN} or later, and this is ${versions.node}; update Node.js`
  throw new HearsayError('HEARSAY_CONFIG', text)
}
