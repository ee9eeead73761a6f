// Runs a command that prints JSON lines several times, and prints those lines with the median of each number.
//
//   npm run bench median 3 -- npx hearsay up 1000 --once -o json

import { spawnSync } from 'node:child_process'
import { median, progress } from './support/lines.ts'
import { medianOf } from './support/median-of.ts'

const [count, command, ...words] = process.argv.slice(2)
const rounds = Number(count)
if (!Number.isInteger(rounds) || rounds < 1 || command === undefined) {
  progress('usage: npm run bench median ROUNDS -- COMMAND…')
  process.exit(count === '--help' ? 0 : 2)
}

const runs = Array.from({ length: rounds }, (_, round): unknown[] => {
  progress(`round ${round + 1} of ${rounds}`)
  const { stdout, status, error } = spawnSync(command, words, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  if (error !== undefined) throw error
  if (status !== 0) process.exitCode = 1
  progress(stdout)
  const lines = stdout.split('\n').filter((line) => line.startsWith('{'))
  return lines.map((line) => JSON.parse(line))
})
const lengths = runs.map(({ length }) => length)
if (lengths.some((length) => length === 0 || length !== median(lengths))) {
  progress(`the rounds printed ${lengths.join(', ')} JSON lines; each must print the same ones`)
  process.exit(1)
}
for (const line of medianOf(runs)) console.log(JSON.stringify(line))
