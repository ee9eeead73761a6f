// One limit for three servers, with each package that checks limits: of many requests at once,
// exactly as many pass as the limit allows.

import { afterAll, beforeAll, expect, test } from 'vitest'
import { Servers } from './support/servers.ts'

let servers: Servers

beforeAll(async () => {
  servers = await Servers.start('limits')
})

afterAll(async () => await servers[Symbol.asyncDispose]())

test.each(['express', 'hono', 'fastify', 'nest', 'flexible'])(
  '%s lets 30 of 120 requests pass',
  async (name) => {
    const requests = Array.from({ length: 40 }, () => servers.all).flat()
    const statuses = requests.map(async ({ url }) => {
      const response = await fetch(`${url}/${name}`)
      await response.text()
      return response.status
    })
    const all = await Promise.all(statuses)
    const counts = [200, 429].map((status) => all.filter((one) => one === status).length)
    expect(counts).toEqual([30, 90])
  },
)
