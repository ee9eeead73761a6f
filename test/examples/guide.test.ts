// The service of the guide, started and used with the commands that the guide prints.

import { expect, test } from 'vitest'
import { page } from '../docs/pages.ts'
import { Copy } from './support/copy.ts'

const copy = new Copy('service')

test('three processes migrate in turn, share a flag, and leave', async () => {
  const scripts = page('docs/production/complete-service.md')
    .blocks.filter(({ language }) => language === 'sh')
    .map(({ code }) => code)
  const [start = '', use = ''] = scripts.slice(scripts.findIndex((one) => one.includes('main.mjs')))

  await using shell = copy.start('bash')
  shell.type(start)
  await shell.prints(/serves port 300\d$/, 3)
  const lines = use.trimEnd().split('\n')
  shell.type(lines.slice(0, -2).join('\n'))
  // The others have the flag a few milliseconds later, on a busy machine perhaps after the next command.
  const ask = async () => await (await fetch('http://localhost:3003/sale')).text()
  await expect.poll(ask).toContain('sale: true')
  shell.type(`${lines.slice(-2).join('\n')}\nwait; echo all have left; exit`)
  await shell.prints(/all have left/)

  expect(await shell.prints(/^sale: (.*)$/, 3)).toEqual(['false', 'true', 'true'])
  const inTurn = [1, 2, 3].flatMap(() => ['begins', 'is done'])
  expect(await shell.prints(/^migration (.*)$/)).toEqual(inTurn)
})
