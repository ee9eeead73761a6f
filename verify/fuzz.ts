// `npm run verify fuzz`: runs `fuzz/main.ts` against the sources.

import { runBundled } from './support/bundled.ts'

await runBundled('fuzz')
