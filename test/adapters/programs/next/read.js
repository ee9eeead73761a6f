// The data of all pages, from a file that the test changes.

import { readFileSync } from 'node:fs'

export const read = () =>
  `[[${readFileSync(/* turbopackIgnore: true */ process.env.DATA, 'utf8')}]]`
