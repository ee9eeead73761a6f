// Bundles `NAME/main.ts` with the sources, and runs it. That reaches functions which the package does not export.

import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'

const pathOf = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

export async function runBundled(name: string): Promise<void> {
  const bundle = new URL(`../${name}-bundle.js`, import.meta.url)
  await build({
    input: pathOf(`verify/${name}/main.ts`),
    platform: 'node',
    tsconfig: pathOf('tsconfig.base.json'),
    output: { file: fileURLToPath(bundle), codeSplitting: false },
  })
  await import(bundle.href)
}
