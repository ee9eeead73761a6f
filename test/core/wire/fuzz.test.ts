// A hundred thousand damaged inputs against the decoders of packets, streams and files. More: `npm run verify fuzz`.

import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { DROP_REASONS } from '../../../src/core/wire/limits.ts'
import { fuzzCorpus } from '../../../verify/fuzz/corpus.ts'
import { fuzz } from '../../../verify/fuzz/engine.ts'

const corpus = fuzzCorpus(fileURLToPath(new URL('../../golden/data', import.meta.url)))

describe('damaged bytes', () => {
  it('never make a decoder throw or exceed its limits', () => {
    const figures = fuzz({ inputs: 100_000, seed: 1, corpus })
    expect(figures.problems).toEqual([])
    expect(figures.accepted).toBeGreaterThan(10_000)
    // The fuzzer is worth its time only if it gets into every corner.
    const unreached = DROP_REASONS.filter((reason) => !figures.droppedByReason.get(reason))
    expect(unreached).toEqual([])
  })

  it('are the same for the same seed', () => {
    const once = fuzz({ inputs: 2000, seed: 3, corpus })
    expect(fuzz({ inputs: 2000, seed: 3, corpus })).toEqual(once)
    expect(fuzz({ inputs: 2000, seed: 4, corpus })).not.toEqual(once)
  })
})
