// The example of a Nest service: two processes count together, and its Jest test passes.

import { test } from 'vitest'
import { Copy } from './support/copy.ts'

const copy = new Copy('nest')

const ENV = { NO_COLOR: '1', FORCE_COLOR: '0' }

test("two processes count together, and Nest's log reports the one that shuts down", async () => {
  const [first, second, requests = ''] = copy.steps
  const [visitOne, visitOther] = requests.split('\n')
  await using one = copy.start(first, ENV)
  await one.prints(/^http:/)
  await copy.ask(visitOne)
  await using other = copy.start(second, ENV)
  await other.prints(/^http:/)
  await copy.ask(visitOther)
  other.signal('SIGINT')
  await one.prints(/LOG \[Hearsay\] member-leave/)
})

test('its Jest test passes', async () => {
  await using jest = copy.start('npm test', ENV)
  await jest.prints(/Tests: +1 passed, 1 total/)
})
