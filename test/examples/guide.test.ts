// The service of the guide, started and used with the commands that the guide prints.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { page, programOf, root } from '../docs/pages.ts'
import { Example } from './support/example.ts'

const GUIDE = 'docs/guide.md'
/** Inside the repository, where programs find hearsay by its name. */
const FOLDER = 'build/docs/service'

test('four processes invalidate a cache, share a flag, and leave', async () => {
  mkdirSync(join(root, FOLDER), { recursive: true })
  for (const name of ['service.mjs', 'price-cache.mjs']) {
    writeFileSync(join(root, FOLDER, name), programOf(GUIDE, name).code)
  }
  const [start = '', use = ''] = page(GUIDE)
    .blocks.filter(({ language }) => language === 'sh')
    .map(({ code }) => code)

  await using shell = new Example(`../${FOLDER}`, 'bash')
  shell.type(start)
  await shell.prints(/serves port 300\d$/, 4)
  const lines = use.trimEnd().split('\n')
  shell.type(lines.slice(0, -2).join('\n'))
  // The others have the flag a few milliseconds later, on a busy machine perhaps after the next command.
  const ask = async () => await (await fetch('http://localhost:3004/coffee')).text()
  await expect.poll(ask).toContain('sale: true')
  shell.type(`${lines.slice(-2).join('\n')}\nwait; echo all have left; exit`)
  await shell.prints(/all have left/)

  const answers = await shell.prints(/: tea from the (.*)$/, 3)
  expect(answers).toEqual(['database, sale: false', 'cache, sale: false', 'database, sale: true'])
})
