// The judge of the soak accepts a healthy record, and finds each defect that is added to it.

import { expect, test } from 'vitest'
import { judge } from '../../verify/soak/judge.ts'
import { type Entry, type Fact, LASTING, type Sample } from '../../verify/soak/record.ts'

type Line = readonly [second: number, of: string, fact: Fact]

const [A, B] = ['web-1/1', 'web-2/2']
const KILL: Line = [100, A, { kind: 'kill' }]
const SAMPLE = {
  heapBytes: 30e6,
  codeBytes: 0,
  externalBytes: 5e6,
  rssBytes: 0,
  descriptors: 30,
  cpuMs: 0,
}
const GONE = 'request: HEARSAY_NOT_TAKEN gone'
const FAILED = 'web-1 is FAILED {"member":"web-1"}'
const SKIP = 'a scheduled job did not run here: once job: this node is leaving the cluster'
const SUSPECT = 'web-1 is SUSPECT {"member":"web-1"}'

const due: Line = [98, B, { kind: 'due', key: 'job' }]
const begin = (second: number, of: string): Line => [second, of, { kind: 'begin', key: 'job' }]
const end = (second: number, of: string): Line => [second, of, { kind: 'end', key: 'job' }]
const warning = (second: number, text: string): Line => [second, B, { kind: 'warning', text }]
const stall = (of: string, ms: number): Line => [100, of, { kind: 'stall', ms }]
const exit = (status: number | string): Line => [101, A, { kind: 'exit', status }]
const failure = (second: number, text: string): Line => [
  second,
  B,
  { kind: 'failure', sinceMs: second * 1000, text },
]

function problemsOf(added: readonly Line[], sampleAt = (_minute: number): Partial<Sample> => ({})) {
  const samples = Array.from({ length: 120 }, (_, minute): Line => {
    const sample = { ...SAMPLE, bytesBySpace: {}, metrics: {}, ...sampleAt(minute) }
    return [minute * 60, LASTING, { kind: 'sample', ...sample }]
  })
  const healthy: Line[] = [
    [1, B, { kind: 'begin', key: 'poller' }],
    [2, B, { kind: 'calls', count: 10 }],
    [7200, LASTING, { kind: 'over' }],
  ]
  const record = [...healthy, ...samples, ...added].map(
    ([second, of, fact]): Entry => ({ atMs: second * 1000, of, ...fact }),
  )
  return judge(record.sort((one, other) => one.atMs - other.atMs)).problems
}

test.each<[string, Line[]]>([
  ['a clean end', [[100, A, { kind: 'stop' }], exit(0)]],
  ['the effects of a kill', [KILL, exit('SIGKILL'), failure(101, GONE), warning(101, FAILED)]],
  ['the repeat of a killed job', [due, begin(99, A), KILL, begin(101, B), end(102, B)]],
  ['a skipped tick in a leave', [[100, B, { kind: 'stop' }], warning(101, SKIP)]],
  ['the suspicion of a stalled process', [stall(A, 2000), warning(101, SUSPECT)]],
])('it accepts %s', (_, lines) => expect(problemsOf(lines)).toEqual([]))

test.each<[string, Line[], string]>([
  ['a failed start', [exit(1)], 'the start ends with 1'],
  ['an exit without a signal', [[1, A, { kind: 'ready' }], exit(0)], 'the process ends'],
  ['an end that hangs', [[10, A, { kind: 'stop' }], exit('SIGKILL')], 'SIGKILL'],
  ['a failed call before a kill', [failure(99, GONE), KILL], GONE],
  ['a failed call long after a kill', [KILL, failure(110, GONE)], GONE],
  ['a timeout beside a kill', [KILL, failure(101, 'lock: HEARSAY_TIMEOUT')], 'lock'],
  ['a wrong result beside a kill', [KILL, [101, B, { kind: 'wrong', text: 'twice' }]], 'twice'],
  ['two holders', [begin(98, A), begin(99, B), KILL], 'also holds'],
  ['a second run', [due, begin(98, A), end(98, A), begin(99, B), KILL], 'has already run'],
  ['a job that nobody runs', [due], 'never finishes'],
  ['a killed job that nobody repeats', [due, begin(99, A), KILL], 'never finishes'],
  ['a lost singleton', [[7100, B, { kind: 'end', key: 'poller' }]], 'singleton'],
  ['a false failure', [stall(A, 2000), warning(101, FAILED)], FAILED],
  ['another warning beside a kill', [KILL, warning(101, 'a queue is full')], 'queue'],
  ['a skipped tick without a leave', [warning(101, SKIP)], SKIP],
  ['a false suspicion', [stall(A, 50), stall(LASTING, 900), warning(101, SUSPECT)], SUSPECT],
])('it finds %s', (_, lines, text) => {
  expect(problemsOf(lines)).toEqual([expect.stringContaining(text)])
})

test.each([
  ['heapBytes', 40_000, 'dataBytes'],
  ['externalBytes', 40_000, 'externalBytes'],
  ['descriptors', 0.2, 'descriptors'],
] as const)('it finds %s that grow by %d a minute, unless that ends', (name, step, figure) => {
  const until = (last: number) =>
    problemsOf([], (minute) => ({ [name]: SAMPLE[name] + step * Math.min(minute, last) }))
  expect(until(120)).toEqual([expect.stringContaining(`${figure} grows`)])
  expect(until(60)).toEqual([])
})

test('it does not take compiled code for a leak', () => {
  const compiling = (minute: number) => ({
    heapBytes: SAMPLE.heapBytes + 40_000 * minute,
    codeBytes: 40_000 * minute,
  })
  expect(problemsOf([], compiling)).toEqual([])
})
