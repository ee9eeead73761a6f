// `npm run verify fuzz`: bundles `fuzz/main.ts` with the sources, and runs it. The built package would not
// do, since most decoders are no public exports.

import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'

const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url))
const bundle = new URL('fuzz-bundle.js', import.meta.url)

await build({
  input: pathOf('verify/fuzz/main.ts'),
  platform: 'node',
  tsconfig: pathOf('tsconfig.base.json'),
  output: { file: fileURLToPath(bundle), codeSplitting: false },
})
await import(bundle.href)
