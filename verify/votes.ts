// `npm run verify votes`: runs `votes/main.ts` against the sources.

import { runBundled } from './support/bundled.ts'

await runBundled('votes')
