// The program of `npm run verify fuzz`: damages packets and files, single messages, and those of whole clusters.
// Progress goes to stderr, the figures come last, and the exit code is 0 only if all held.

import { fileURLToPath } from 'node:url'
import { readFlags } from '../../bench/support/flags.ts'
import { collectSamples, fuzzCluster } from './cluster.ts'
import { fuzzCorpus } from './corpus.ts'
import { fuzzDecoders } from './decoders.ts'
import { type FuzzFigures, fuzz } from './engine.ts'

const flags = readFlags('npm run verify fuzz -- [--inputs 1000000] [--clusters 100] [--seed 1]')
const inputs = flags.integer('inputs', 1_000_000)
const clusters = flags.integer('clusters', 100, 0)
const seed = flags.integer('seed', 1, 0)
// The bundle stands in build/verify.
const corpus = fuzzCorpus(fileURLToPath(new URL('../../test/golden/data', import.meta.url)))

const startedAt = performance.now()
const figures = fuzz({ inputs, seed, corpus, onProgress: showProgress })
const seconds = (performance.now() - startedAt) / 1000
report(figures, seconds)
const problems = [...figures.problems, ...(await fuzzMessages())]
for (const problem of problems) console.error(problem)
console.log(problems.length === 0 ? 'held            all' : 'held            NOT ALL')
process.exitCode = problems.length === 0 ? 0 : 1

async function fuzzMessages(): Promise<readonly string[]> {
  const samples = await collectSamples()
  const found = [...fuzzDecoders(seed, samples, inputs).problems]
  console.log(`messages        ${inputs} to decoders`)
  const kinds = new Set<string>()
  let damaged = 0
  for (let one = seed; one < seed + clusters; one++) {
    const { damagedByKind, problems } = await fuzzCluster(one, samples)
    for (const [kind, count] of damagedByKind) {
      if (count > 0) kinds.add(kind)
      damaged += count
    }
    const again = `npm run verify fuzz -- --inputs 1 --clusters 1 --seed ${one}`
    if (problems.length > 0) found.push(`${problems[0]}\n  again: ${again}`)
  }
  console.log(`                ${damaged} of ${kinds.size} kinds in ${clusters} clusters`)
  return found
}

function showProgress(done: number): void {
  if (done % 100_000 === 0) console.error(`${done} of ${inputs} inputs`)
}

function report(figures: FuzzFigures, seconds: number): void {
  const dropped = [...figures.droppedByReason].sort(([, a], [, b]) => b - a)
  console.log(`seed            ${seed}`)
  console.log(`inputs          ${figures.inputs}`)
  console.log(`accepted        ${figures.accepted}`)
  console.log('dropped')
  for (const [reason, count] of dropped) console.log(`  ${reason.padEnd(20)}${count}`)
  console.log(`largest held    ${figures.heldBytesMax} bytes by one stream`)
  console.log(`largest content ${figures.contentBytesMax} bytes of one datagram`)
  console.log(`inputs/s        ${Math.round(figures.inputs / seconds)}`)
}
