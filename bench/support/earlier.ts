// Loads an earlier release of hearsay, for benchmarks with the option `--beside`.

import { createRequire } from 'node:module'
import { resolve } from 'node:path'

export const BESIDE_TEXT =
  '--beside takes a built checkout of an earlier release, or a project that has installed one'

export function requireIn(folder: string, entry: string) {
  return createRequire(resolve(folder, 'package.json'))(entry)
}
