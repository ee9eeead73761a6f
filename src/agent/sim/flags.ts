// The flags of the simulation commands, with their possible values. They are not generated from the
// engine's table of options: every start of `hearsay` reads the catalog, but only these commands
// need the engine. A test compares the two.

import type { FlagRow } from '../command.ts'

/** Protocols that `--protocol` accepts. */
export const protocolWords: readonly string[] = [
  'push',
  'pull',
  'pushpull',
  'direct',
  'tree',
  'infect-and-die',
  'transmit-limited',
  'memberlist',
  'rumor-mongering',
  'hearsay',
]

/** The flag for each option of a scenario. */
export const flagByOption: Readonly<Record<string, string>> = {
  protocol: '--protocol',
  nodes: '--nodes',
  fanout: '--fanout',
  loss: '--loss',
  crash: '--crash',
  selection: '--selection',
  limit: '--limit',
  limitUnit: '--limit-unit',
  direction: '--direction',
  feedback: '--feedback',
  memory: '--memory',
  interest: '--interest',
  repairEvery: '--repair-every',
  roundsMax: '--rounds-max',
  roundMs: '--round',
  latencyMs: '--latency',
}

const group = 'Scenario:'

const PROTOCOL: FlagRow = {
  flags: '--protocol <name>',
  help: 'gossip protocol, push by default; demers is rumor-mongering',
  choices: [...protocolWords, 'demers'],
  group,
}
const NODES: FlagRow = {
  flags: '--nodes <n>',
  help: 'nodes, the source included, 1 to 20000000; 1000 by default',
  group,
}
const FANOUT: FlagRow = {
  flags: '--fanout <k>',
  help: 'targets of a node per round, 1 to 10000; by default 2, or 3 for protocols with a limit',
  group,
}
const LOSS: FlagRow = {
  flags: '--loss <share>',
  help: 'messages lost, 0 to 1: 0.1 or 10%; 0 by default',
  group,
}
const CRASH: FlagRow = {
  flags: '--crash <share>',
  help: 'nodes crashed before the first round, never the source, 0 to 1; 0 by default',
  group,
}
const ROUND: FlagRow = {
  flags: '--round <duration>',
  help: 'length of a round, up to 1h; affects only times; 200ms by default',
  group,
}
const LATENCY: FlagRow = {
  flags: '--latency <duration>',
  help: 'latency of a message, up to 1h; affects only times; 1ms by default',
  group,
}
const RUNS: FlagRow = { flags: '--runs <n>', help: 'number of runs, 1 to 10000000; 500 by default' }
/** `--seed`, which every command that simulates takes. */
export const seedFlag: FlagRow = {
  flags: '--seed <n>',
  help: 'random seed, 0 or more; the same seed gives the same figures everywhere; 1 by default',
}
/** `--workers`, which every command that simulates takes. */
export const workersFlag: FlagRow = {
  flags: '--workers <n>',
  help: 'worker threads, 1 to 64, by default one per processor; does not change the figures',
}
const SVG: FlagRow = { flags: '--svg <file>', help: 'also write a chart as SVG' }
const REPORT: FlagRow = {
  flags: '--report <file>',
  help: 'also write one HTML page with all charts and figures',
}

/** Flags that only some of the protocols use. */
const FINER: readonly FlagRow[] = [
  {
    flags: '--selection <how>',
    help: 'targets: wor draws distinct nodes; self may draw a node twice, or the sender itself',
    choices: ['wor', 'self'],
    group,
  },
  {
    flags: '--limit <n>',
    help: 'times that a node sends the rumor, 1 to 1000000; the formula of memberlist by default',
    group,
  },
  {
    flags: '--limit-unit <unit>',
    help: 'unit of --limit',
    choices: ['messages', 'rounds'],
    group,
  },
  {
    flags: '--direction <word>',
    help: 'rumor mongering: whether senders or receivers start a contact',
    choices: ['push', 'pull'],
    group,
  },
  {
    flags: '--feedback <word>',
    help: 'rumor mongering: whether every contact, or only a useless one, can end the spreading',
    choices: ['blind', 'feedback'],
    group,
  },
  {
    flags: '--memory <word>',
    help: 'rumor mongering: stop with probability 1/k, or after k contacts',
    choices: ['coin', 'counter'],
    group,
  },
  {
    flags: '--interest <n>',
    help: 'rumor mongering: the parameter k, 1 to 1000; 2 by default',
    group,
  },
  {
    flags: '--repair-every <rounds>',
    help: 'rounds between two anti-entropy exchanges, 0 to 1000000; 0, the default, disables them',
    group,
  },
  {
    flags: '--rounds-max <n>',
    help: 'maximum rounds of a run, 1 to 1000000; 10000 by default',
    group,
  },
]

/** The charts of `hearsay sim`, each for one SVG. */
export const simCharts = ['spread', 'sends', 'faults', 'limits'] as const

export const compareCharts = ['spread', 'load', 'sends', 'coverage'] as const

export const detectCharts = ['sizes', 'alarms'] as const

function chartFlag(charts: readonly string[]): FlagRow {
  const help = `chart for --svg; ${charts[0]} by default`
  return { flags: '--chart <name>', help, choices: charts }
}

/** The flags for files beside the answer, for a command with these charts. */
export function fileFlags(charts: readonly string[]): readonly FlagRow[] {
  return [SVG, chartFlag(charts), REPORT]
}

/** The flags of `hearsay sim compare`. */
export const compareFlags: readonly FlagRow[] = [
  NODES,
  { ...LOSS, help: 'share of messages lost in the runs with loss, 0 to 1; 25% by default' },
  { ...CRASH, help: 'share of nodes crashed in the runs with crashes, 0 to 1; 30% by default' },
  ROUND,
  LATENCY,
  { ...RUNS, help: 'runs per protocol, 1 to 10000000; 200 by default' },
  seedFlag,
  workersFlag,
  ...fileFlags(compareCharts),
]

/** The flags of `hearsay sim`, in the order of its help. */
export const simFlags: readonly FlagRow[] = [
  PROTOCOL,
  NODES,
  FANOUT,
  LOSS,
  CRASH,
  ...FINER,
  ROUND,
  LATENCY,
  {
    flags: '--scenario <file>',
    help: 'JSON file with these options, or with the output of -o json',
  },
  RUNS,
  seedFlag,
  {
    flags: '--trace',
    help: 'one run, message by message, as in hearsay explore; -o ndjson prints each message',
  },
  {
    flags: '--crash-node <node@sends>',
    help: 'with --trace: this node crashes after this number of sends; 0 is the source',
    repeats: true,
  },
  {
    flags: '--spare-node <node>',
    help: 'with --trace: this node stays up, although --crash includes it',
    repeats: true,
  },
  workersFlag,
  ...fileFlags(simCharts),
]
