// `sim detect` as a row of the catalog.

import type { CommandRow, FlagRow } from '../command.ts'
import { detectCharts, fileFlags, seedFlag, workersFlag } from './flags.ts'

/** Detectors that `--detector` accepts. */
export const detectorWords: readonly string[] = ['swim', 'lifeguard', 'hearsay', 'heartbeat']

const group = 'Scenario:'

const SCENARIO: readonly FlagRow[] = [
  { flags: '--nodes <n>', help: 'members, 2 to 1000; 128 by default', group },
  {
    flags: '--crash <members>',
    help: 'members whose host is lost, one after another: 2 or 5%; 1 by default',
    group,
  },
  {
    flags: '--stalled <members>',
    help: 'members that stall together, repeatedly: 8 or 10%',
    group,
  },
  { flags: '--stall <duration>', help: 'length of a stall; 16s by default', group },
  { flags: '--between <duration>', help: 'time between two stalls; 1s by default', group },
  { flags: '--loss <share>', help: 'packets lost, 0 to below 1: 0.1 or 10%; 0 by default', group },
  { flags: '--length <duration>', help: 'length of a trial, up to 24h; 2m by default', group },
  {
    flags: '--lifeguard',
    help: 'the experiment of the Lifeguard paper: 1 to 32 of 128 stalled for 128ms to 33s; exit code 1 if a bound is missed',
    group,
  },
]

/** `sim detect`. */
export const detectRow: CommandRow = {
  name: 'sim detect',
  summary: 'simulate crashes and stalls to measure the delay and false alarms of failure detectors',
  examples: [
    'hearsay sim detect --nodes 64 --crash 2',
    'hearsay sim detect --stalled 8 --stall 16s --runs 5 -o csv',
    'hearsay sim detect --lifeguard',
  ],
  flags: [
    ...SCENARIO,
    {
      flags: '--detector <name>',
      help: 'run only this detector; hearsay is Lifeguard as this library implements it',
      repeats: true,
      values: detectorWords,
    },
    {
      flags: '--runs <n>',
      help: 'trials per detector, 1 to 100000, each with its own seed; 5 by default',
    },
    seedFlag,
    workersFlag,
    ...fileFlags(detectCharts),
  ],
  takes: ['output'],
  forms: ['json', 'ndjson', 'csv'],
  timeout: 'stop after this time, such as 30s, and keep the completed trials; exit code 5',
  load: async () => (await import('../commands/sim-detect.ts')).simDetect,
}
