// Decides whether docs/guarantees/rate-limits.md lets a refused client pass, from the measurements of limit-stalls.mjs.
// The page names two cases: the move of its count takes over 0.5 s, or an owner does not answer in time.
//
// A move needs several requests in a row, also to members without a limiter. So no single answer shows that it is
// slow. A stall is the whole time in which transfers, blocked event loops and silent owners follow each other.

/** Hits wait this long for a count that moves. */
const MOVE_MS = 500
/** A process pauses for 20 ms between two questions about a move, and blocks of up to 30 ms are not measured. */
const GAP_MS = 50

interface Span {
  readonly fromMs: number
  readonly toMs: number
}

export interface Stalls {
  /** Requests of the hand-over, and blocks of the event loop. */
  readonly waits: readonly Span[]
  /** From a request that timed out to the next status of that owner, or to the end of the process. */
  readonly silences: readonly Span[]
  /** The transfers of counts that have reached the limit. */
  readonly moves: readonly (Span & { readonly key: string })[]
}

const overlap = (one: Span, other: Span) => one.fromMs <= other.toMs && other.fromMs <= one.toMs

function joined(spans: readonly Span[]): readonly Span[] {
  const all: { fromMs: number; toMs: number }[] = []
  for (const { fromMs, toMs } of spans.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = all.at(-1)
    if (last && fromMs <= last.toMs + GAP_MS) last.toMs = Math.max(last.toMs, toMs)
    else all.push({ fromMs, toMs })
  }
  return all
}

/** Returns a test of whether a hit may get too low a count. */
export function excuseFrom(all: readonly Stalls[]): (key: string, hit: Span) => boolean {
  const silences = all.flatMap((one) => one.silences)
  const moves = all.flatMap((one) => one.moves)
  const stalls = joined([...silences, ...all.flatMap((one) => one.waits)])
  return (key, hit) =>
    stalls.some((stall) => {
      if (!overlap(stall, hit) || hit.toMs < stall.fromMs + MOVE_MS) return false
      const rest = { fromMs: hit.fromMs, toMs: stall.toMs }
      const arrivesLate = moves.some((move) => move.key === key && overlap(move, rest))
      return arrivesLate || silences.some((silence) => overlap(silence, hit))
    })
}
