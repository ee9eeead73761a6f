// The log of a run by rounds, and its final result as a plain value.

import type { World } from './world.ts'

/** The result of one run. Lists by round start with round 0, when only the source knows. */
export interface RunResult {
  readonly seed: number
  /** Rounds until no node sends any more; for protocols without a limit, until all know. */
  readonly rounds: number
  /** Number of living nodes, and of those that knew at the end. */
  readonly alive: number
  readonly informed: number
  /** Rounds until 50 %, 99 % and all living nodes knew; undefined if they never did. */
  readonly toHalf: number | undefined
  readonly to99: number | undefined
  readonly toAll: number | undefined
  /** The last round in which a node heard. */
  readonly lastNews: number
  /** All messages, including lost ones, requests and answers; and those that carried the rumor. */
  readonly messages: number
  readonly copies: number
  /** Messages of the busiest node in the whole run. */
  readonly busiest: number
  readonly informedByRound: readonly number[]
  /** Messages in each round, in total and by the busiest node of that round. */
  readonly messagesByRound: readonly number[]
  readonly busiestByRound: readonly number[]
  /** When each round ended, in ms from the start. */
  readonly msByRound: readonly number[]
  /** Number of living nodes that sent 0, 1, 2, … messages in total. */
  readonly sends: ReadonlyMap<number, number>
  /** Number of random 32-bit words used. */
  readonly draws: number
}

/** How many nodes are 50 %, 99 % and all of `alive`, rounded up. */
export function shareOf(alive: number, percent: number): number {
  return Math.ceil((alive * percent) / 100)
}

export class RunLog {
  readonly #messages: number[] = [0]
  readonly #busiest: number[] = [0]
  readonly #ms: number[] = [0]
  #copies = 0

  /** Records the last round of `world`. */
  add(world: World): void {
    this.#messages.push(world.messages)
    this.#busiest.push(world.busiest)
    this.#ms.push((this.#ms.at(-1) ?? 0) + world.ms)
    this.#copies += world.copies
  }

  result(seed: number, world: World, sends: ReadonlyMap<number, number>): RunResult {
    const { alive, count: informed } = world
    const informedByRound = [...world.countByRound]
    const reached = (nodes: number) => reachedAt(informedByRound, nodes)
    return {
      seed,
      rounds: world.round,
      alive,
      informed,
      toHalf: reached(shareOf(alive, 50)),
      to99: reached(shareOf(alive, 99)),
      toAll: reached(alive),
      lastNews: reached(informed) ?? 0,
      messages: this.#messages.reduce((sum, messages) => sum + messages, 0),
      copies: this.#copies,
      busiest: [...sends.keys()].reduce((most, sent) => Math.max(most, sent), 0),
      informedByRound,
      messagesByRound: this.#messages,
      busiestByRound: this.#busiest,
      msByRound: this.#ms,
      sends,
      draws: world.draws.drawn,
    }
  }
}

function reachedAt(informedByRound: readonly number[], nodes: number): number | undefined {
  const round = informedByRound.findIndex((informed) => informed >= nodes)
  return round < 0 ? undefined : round
}
