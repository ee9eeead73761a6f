// The fuzzer reaches every kind of message. If a new one fails here, add its call to
// verify/fuzz/application.ts or its sample to rare-messages.ts, and its decoder to decoders.ts.

import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { OWN_TAG } from '../../src/core/wire/index.ts'
import { collectSamples, fuzzCluster } from '../../verify/fuzz/cluster.ts'
import { withChecksum } from '../../verify/fuzz/damage.ts'
import { decodersOf, fuzzDecoders } from '../../verify/fuzz/decoders.ts'

const samples = await collectSamples()
const { accepted, problems } = fuzzDecoders(1, samples, 10_000)

/** The first group of each match in these folders of the source. */
function namesIn(folders: readonly string[], pattern: RegExp): readonly string[] {
  const names = folders.flatMap((folder) => {
    const root = fileURLToPath(new URL(`../../src/${folder}/`, import.meta.url))
    return readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .flatMap((file) => [...readFileSync(root + file, 'utf8').matchAll(pattern)])
  })
  expect(names.length).toBeGreaterThan(10)
  return names.map(([, name = '']) => name)
}

test('damaged messages make no decoder throw, and stop no node', async () => {
  expect(problems).toEqual([])
  expect((await fuzzCluster(1, samples)).problems).toEqual([])
})

test('every decoder accepts some damaged messages, so the damage passes its checksum', () => {
  const calledByOthers = ['decodeFrame', 'decodeMessage']
  const names = namesIn(['core/wire', 'host'], /^export function (decode\w+)/gm)
  expect(names.filter((name) => !accepted.has(name)).sort()).toEqual(calledByOthers)
})

test("every type of hearsay's own messages is accepted with damage", () => {
  const isKnown = (type: number) =>
    decodersOf('own').some(
      ([, [, decode]]) => (decode(withChecksum(Uint8Array.of(OWN_TAG, type))) ?? 'type') !== 'type',
    )
  const types = Array.from({ length: 128 }, (_, type) => type).filter(isKnown)
  expect(types.length).toBeGreaterThan(25)
  expect(types.filter((type) => !accepted.has(`own ${type}`))).toEqual([])
})

test('the cluster sends every internal request and event', () => {
  const sent = [...samples.keys()].map((kind) => kind.replace(/^(link \d+|event) /, ''))
  const names = namesIn(['host', 'adapters'], /(?:[A-Z] =|name:) '(hearsay[: ][a-z -]+)'/g)
  const [tagOfNextJs, nameOfLock] = ['hearsay:all', 'hearsay:majority']
  expect(names.filter((name) => !sent.includes(name)).sort()).toEqual([tagOfNextJs, nameOfLock])
})
