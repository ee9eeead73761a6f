// Tests the order in which a member tries its seeds.

import { expect, test } from 'vitest'
import { ipv4 } from '../../../src/core/base/address.ts'
import type { Command } from '../../../src/core/contract/io.ts'
import { Seeds } from '../../../src/core/kernel/tables/seeds.ts'
import { aliveOf, peerAddress, Rig } from '../rig.ts'

test('members with different offsets start with different seeds', () => {
  const starts = [7946, 7947, 7948].map((index) => new Seeds(index).nextOf(['a', 'b', 'c']))
  expect(new Set(starts).size).toBe(3)
})

test('every seed is tried once per round', () => {
  const seeds = new Seeds(5)
  const taken = [1, 2, 3, 4].map(() => seeds.nextOf(['a', 'b', 'c', 'd']))
  expect(taken.toSorted()).toEqual(['a', 'b', 'c', 'd'])
})

test('there is nothing to try without seeds', () => {
  expect(new Seeds(3).nextOf([])).toBeUndefined()
})

test('new addresses replace those of the same seed, also if there are none', () => {
  const seeds = new Seeds(1)
  const at = (seed: string, last: number) => ({ seed, address: ipv4(10, 0, 0, last, 7946) })
  seeds.set([at('a', 1), at('a', 2), at('b', 3), at('c', 4)])
  seeds.set([at('a', 5)], ['b'])
  expect(seeds.targets.map(({ seed, address }) => `${seed} ${address.host}`)).toEqual([
    'c 10.0.0.4',
    'a 10.0.0.5',
  ])
})

test('a single member joins each seed as soon as it is resolved, others join one after all are resolved', () => {
  const target = (n: number) => ({ seed: `s${n}`, address: peerAddress(n) })
  const dialled = (rig: Rig, command: Command) =>
    rig
      .step({ kind: 'command', id: 99, command })
      .flatMap((one) => (one.kind === 'open' ? [String(one.to)] : []))
  const alone = new Rig()
  expect(dialled(alone, { kind: 'seeds', seeds: [target(2)], more: true })).toEqual([
    '10.0.0.2:7946',
  ])
  expect(dialled(alone, { kind: 'seeds', seeds: [target(3)] })).toEqual(['10.0.0.3:7946'])
  const inCompany = new Rig()
  inCompany.packet(peerAddress(9), aliveOf('peer', peerAddress(9)))
  expect(dialled(inCompany, { kind: 'seeds', seeds: [target(2)], more: true })).toEqual([])
  expect(dialled(inCompany, { kind: 'seeds', seeds: [target(3)] })).toHaveLength(1)
})
