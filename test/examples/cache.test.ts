// The example of a shared cache: what one process changes, no process serves from its cache.

import { expect, test } from 'vitest'
import { Copy } from './support/copy.ts'

const copy = new Copy('cache')

test('the commands of its page give the answers beside them', async () => {
  const [start, requests = ''] = copy.steps
  await using shop = copy.start(start)
  await shop.prints(/http:/, 3)
  const lines = requests.trimEnd().split('\n')
  await copy.ask(lines.slice(0, -1).join('\n'))
  await shop.prints(/changed tea/, 3)
  await copy.ask(lines.at(-1))
})

test('a new price is read from the database by all three processes', async () => {
  await using shop = copy.start('npm start', { PORTS: '0,0,0' })
  const urls = await shop.prints(/(http:\S+)/, 3)
  const readAll = () =>
    Promise.all(urls.map(async (url) => await (await fetch(`${url}/prices/tea`)).json()))

  await readAll()
  expect(await readAll()).toEqual(urls.map(() => ({ price: 4, from: 'cache' })))
  await fetch(`${urls[0]}/prices/tea/5`, { method: 'PUT' })
  await shop.prints(/changed tea/, 3)
  expect(await readAll()).toEqual(urls.map(() => ({ price: 5, from: 'database' })))
})
