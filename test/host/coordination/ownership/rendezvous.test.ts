// Which member owns a key: the same in every release, evenly spread, and stable when members change.

import { expect, test } from 'vitest'
import { Rendezvous } from '../../../../src/host/base/rendezvous.ts'

const numbered = (start: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${start}${i + 1}`)
const KEYS = numbered('user:', 20_000)

test('owners are the same in every release', () => {
  const members = new Rendezvous(['api-1', 'api-2', 'api-3', 'worker-ö', '10.0.0.4:7946'])
  const owners = ['', 'a', 'user:42', 'nightly 2026-12-22', 'schlüssel', '🔑'].map((key) =>
    members.nearest(key, 2),
  )
  expect(owners).toMatchInlineSnapshot(`
    [
      [
        "10.0.0.4:7946",
        "api-2",
      ],
      [
        "10.0.0.4:7946",
        "worker-ö",
      ],
      [
        "api-1",
        "api-3",
      ],
      [
        "api-3",
        "10.0.0.4:7946",
      ],
      [
        "10.0.0.4:7946",
        "api-2",
      ],
      [
        "api-1",
        "10.0.0.4:7946",
      ],
    ]
  `)
})

test('the order in which members are listed does not matter', () => {
  const names = numbered('m', 50)
  const one = new Rendezvous(names)
  const other = new Rendezvous(names.toReversed())
  for (const key of KEYS.slice(0, 500)) expect(other.first(key)).toBe(one.first(key))
})

test.each([
  ['pods', numbered('api-7d9f8b6c5-', 10)],
  ['one letter', [...'abcdefghij']],
  ['addresses', numbered('10.0.0.', 10)],
  ['long names that differ at the start', numbered('', 10).map((n) => `${n}${'x'.repeat(200)}`)],
])('keys spread evenly over members: %s', (_, names) => {
  const members = new Rendezvous(names)
  const counts = new Map(names.map((name) => [name, 0]))
  for (const key of KEYS) {
    const owner = members.first(key) ?? ''
    counts.set(owner, (counts.get(owner) ?? 0) + 1)
  }
  const expected = KEYS.length / names.length
  let chiSquare = 0
  for (const count of counts.values()) chiSquare += (count - expected) ** 2 / expected
  // Nine degrees of freedom: a fair choice stays below this in 999 of 1000 cases.
  expect(chiSquare).toBeLessThan(27.9)
})

test('only the keys of a member that goes get another owner, and that is the next in line', () => {
  const names = numbered('n', 10)
  const before = new Rendezvous(names)
  const after = new Rendezvous(names.filter((name) => name !== 'n4'))
  for (const key of KEYS.slice(0, 2000)) {
    const [owner, next] = before.nearest(key, 2)
    expect(after.first(key)).toBe(owner === 'n4' ? next : owner)
  }
})

test('a key has no owner without members, and never more owners than members', () => {
  expect(new Rendezvous([]).first('a')).toBeUndefined()
  expect(new Rendezvous([]).nearest('a', 3)).toEqual([])
  expect(new Rendezvous(['x', 'y']).nearest('a', 1000)).toHaveLength(2)
})
