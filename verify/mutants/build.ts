// Bundles a copy of the code for each defect, with its patches applied, into `build/mutants`.

import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, type Plugin } from 'rolldown'
import type { Mutant, Patch } from './mutant.ts'

/** The name of the core without defects, built in the same way. */
export const SOUND: Mutant = {
  name: 'sound',
  defect: 'nothing',
  aim: '',
  patches: [],
  seed: 1,
}

const root = fileURLToPath(new URL('../../..', import.meta.url))
const place = join(root, 'build', 'mutants')
/** Its paths lead from names such as `hearsay/testing` to the sources. */
const tsconfig = join(root, 'tsconfig.base.json')

/** The code that plays the storms, and the folder to which the paths of patches are relative. */
const TARGETS = {
  core: { input: 'verify/mutants/simulator.ts', folder: 'src/core' },
  api: { input: 'verify/api-storm/run.ts', folder: 'src' },
  effects: { input: 'verify/effects/sweeps.ts', folder: 'src' },
} as const

/** Replaces all earlier bundles with those of `wanted`; throws if a patch does not apply. */
export async function bundleMutants(
  wanted: readonly Mutant[],
  target: keyof typeof TARGETS,
): Promise<void> {
  const { input, folder } = TARGETS[target]
  rmSync(place, { recursive: true, force: true })
  for (const mutant of wanted) {
    await build({
      input: join(root, input),
      platform: 'node',
      tsconfig,
      plugins: [withDefect(mutant, folder)],
      output: { file: moduleOf(mutant), codeSplitting: false },
    })
  }
}

/** Bundles `test/FILE.test.ts` with a core that has the defect. Returns the path of the bundle. */
export async function bundleTest(mutant: Mutant, file: string): Promise<string> {
  const path = join(place, mutant.name, `${file}.bundle.js`)
  await build({
    input: join(root, 'test', `${file}.test.ts`),
    platform: 'node',
    tsconfig,
    external: ['vitest', 'fast-check'],
    plugins: [withDefect(mutant, 'src/core')],
    output: { file: path, codeSplitting: false },
  })
  return path
}

/** Makes the bundler read patched sources. The paths of the patches are relative to `folder`. */
function withDefect({ name, patches }: Mutant, folder: string): Plugin {
  const textByPath = new Map<string, string>()
  for (const patch of patches) {
    const path = join(root, folder, patch.file)
    textByPath.set(path, patched(textByPath.get(path) ?? readFileSync(path, 'utf8'), patch, name))
  }
  return { name: 'mutant', load: (path) => textByPath.get(path) }
}

/** The module that exports `runStorm`, `runPlan` or `play` for a defect. */
export function moduleOf({ name }: Mutant): string {
  return join(place, name, 'storms.js')
}

/** Applies a patch of the mutant `name`; throws unless its text occurs exactly once. */
export function patched(text: string, { file, find, replace }: Patch, name: string): string {
  const times = text.split(find).length - 1
  if (times !== 1) {
    const cure = 'bring its row in verify/mutants up to date'
    throw new Error(`mutant ${name}: ${file} has this ${times} times, not once; ${cure}:\n${find}`)
  }
  return text.replace(find, () => replace)
}
