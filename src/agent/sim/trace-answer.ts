// `hearsay sim --trace`: shows one run message by message. For the same settings and seed, the
// pages of `hearsay explore` show the same run.

import {
  type Crash,
  countText,
  FATE,
  isTraced,
  parseCrash,
  TRACED_NODES_MAX,
  type TracedRun,
  traceRun,
} from '../../sim/index.ts'
import { type Flags, listFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import type { Answer, Printer } from '../terminal/printer.ts'
import type { Table } from '../terminal/table.ts'
import { visible } from '../terminal/text.ts'
import { numberOf, wholeNumber } from './flag-values.ts'
import type { Asked } from './scenario-flags.ts'
import { conditionsOf, counted, titleOf } from './scenario-text.ts'

/** Simulates the requested run; throws exit 2 if it cannot be shown message by message. */
export function traceAnswer(asked: Asked, flags: Flags, print: Printer): Answer {
  const { scenario, seed } = asked
  const { protocol } = scenario
  if (!isTraced(protocol)) {
    const message = `--trace shows only protocols in which informed nodes send; in ${protocol} others ask as well`
    throw new CommandError(exits.usage, message, 'for example: hearsay sim --trace --protocol push')
  }
  if (scenario.nodes > TRACED_NODES_MAX) {
    const message = `--trace: at most ${TRACED_NODES_MAX} nodes expected`
    throw new CommandError(exits.usage, message, 'without --trace the limit is 20000000')
  }
  const nodes = [0, scenario.nodes - 1] as const
  const crashes = listFlag(flags, 'crashNode').map(crashOf)
  for (const { node } of crashes) wholeNumber('--crash-node', node, nodes)
  const spared = listFlag(flags, 'spareNode').map((text) =>
    wholeNumber('--spare-node', numberOf('--spare-node', text), nodes),
  )
  const run = traceRun({ ...scenario, protocol }, { seed, crashes, spared })
  const figures = figuresOf(run)
  const rounds = roundRows(run)
  return {
    kind: 'TracedRun',
    body: { scenario, seed, crashes, spared, ...figures, byRound: rounds },
    items: { kind: 'TracedMessage', rows: messageRows(run) },
    csv: tableOf(rounds),
    text: () => {
      print.prose(titleOf(asked.plan), 'bold')
      const conditions = conditionsOf({ ...asked.plan, alive: figures.alive })
      print.prose(`${conditions}; one run, seed ${seed}, message by message`)
      print.line()
      print.table(tableOf(rounds))
      print.line()
      print.prose(verdictOf(run))
      if (run.lists.isCut) print.prose('The run was stopped at the limit on messages of --trace.')
    },
  }
}

/** Throws exit 2 for a flag that has no effect without `--trace`. */
export function refuseTraceFlags(flags: Flags): void {
  if (listFlag(flags, 'crashNode').length + listFlag(flags, 'spareNode').length === 0) return
  const message = '--crash-node and --spare-node work only with --trace'
  throw new CommandError(exits.usage, message, 'for example: hearsay sim --trace --crash-node 0@6')
}

/** Parses `17@6`: node 17 crashes once every node that has news to send has sent 6 messages. */
function crashOf(text: string): Crash {
  const crash = parseCrash(text)
  if (crash !== undefined) return crash
  const message = `--crash-node: a node and a number of sends expected, got ${visible(text)}`
  throw new CommandError(exits.usage, message, 'for example: hearsay sim --trace --crash-node 0@6')
}

function figuresOf(run: TracedRun) {
  const { alive, knowing } = run.livingAfter(run.steps)
  const { allKnowAfter } = run
  return {
    nodes: run.nodes,
    alive,
    /** Includes nodes that crashed after they had received the rumor. */
    informed: run.knowingAfter(run.steps),
    informedAlive: knowing,
    /** Rounds until all living nodes knew; null if they never did. */
    roundsToAll: allKnowAfter === undefined ? null : run.roundOf(allKnowAfter),
    /** Rounds until the sending stopped. */
    rounds: run.rounds,
    /** Length of the run: the messages of a node that sends without a pause from start to end. */
    sendsInARow: run.steps,
    messages: run.messagesAfter(run.steps),
    busiest: run.busiestAfter(run.steps),
  }
}

function roundRows(run: TracedRun) {
  return [...run.lists.roundEnds].map((step, round) => ({
    round,
    sendsInARow: step,
    informed: run.knowingAfter(step),
    informedAlive: run.livingAfter(step).knowing,
    messages: run.messagesAfter(step),
  }))
}

function tableOf(rows: ReturnType<typeof roundRows>): Table {
  return {
    columns: ['ROUND', 'SENDS IN A ROW', 'KNOW', 'MESSAGES'],
    rows: rows.map((row) =>
      [row.round, row.sendsInARow, row.informedAlive, row.messages].map(String),
    ),
  }
}

const FATES = Object.entries(FATE)

function messageRows(run: TracedRun) {
  const rows: object[] = []
  for (let step = 1; step <= run.steps; step++) {
    const [first, end] = run.messagesOf(step)
    for (let index = first; index < end; index++) {
      const { from, to, fate } = run.message(index)
      rows.push({ step, from, to, fate: FATES.find(([, one]) => one === fate)?.[0] })
    }
  }
  return rows
}

function verdictOf(run: TracedRun): string {
  const { nodes, alive, informedAlive, rounds, roundsToAll, messages, busiest } = figuresOf(run)
  const reach = `${countText(informedAlive)} of ${counted(alive, alive < nodes ? 'living node' : 'node')}`
  const after = (round: number) =>
    `after ${counted(round, 'round')} (${counted(run.lists.roundEnds[round] ?? 0, 'send')} in a row)`
  const reached = roundsToAll ?? rounds
  const end = reached < rounds ? `, and sending stops ${after(rounds)}` : ''
  const total = `${counted(messages, 'message')} in total, ${countText(busiest)} from the busiest node`
  return `${reach} ${informedAlive === 1 ? 'has' : 'have'} the rumor ${after(reached)}${end}; ${total}.`
}
