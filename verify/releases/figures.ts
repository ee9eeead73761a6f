// The figures of one run, and the verdict on them. Two releases send different packets, so chance takes
// another course in each. A figure therefore counts only if it is clearly worse, in most of several rounds.

/** Less is better. The name of a time ends in "ms". */
export class Figures extends Map<string, number> {
  add(name: string, amount = 1): void {
    this.set(name, (this.get(name) ?? 0) + amount)
  }

  raise(name: string, value: number): void {
    this.set(name, Math.max(this.get(name) ?? 0, value))
  }
}

export type Play = (round: number) => Promise<Figures>

const ROUNDS = 5
const FACTOR = 1.25
/** The longest wait depends on the phases of probes and retries. */
const LONGEST_SPARE_MS = 1000
const SPARE_MS = 5

/** Describes each figure that has become worse. Plays further rounds only while one may have. */
export async function findWorse(earlier: Play, later: Play): Promise<readonly string[]> {
  const rounds = [[await earlier(0), await later(0)] as const]
  const pairsOf = (name: string) =>
    rounds.map(([before, now]) => [before.get(name) ?? 0, now.get(name) ?? 0] as const)
  const passesOf = (name: string) => pairsOf(name).filter((pair) => !isWorse(name, ...pair)).length
  let names = rounds.flatMap(([, now]) => [...now.keys()]).filter((name) => passesOf(name) === 0)
  while (names.length > 0 && rounds.length < ROUNDS) {
    rounds.push([await earlier(rounds.length), await later(rounds.length)])
    names = names.filter((name) => passesOf(name) <= 1)
  }
  const textOf = (name: string, side: 0 | 1) =>
    pairsOf(name)
      .map((pair) => Math.round(pair[side]))
      .join(', ')
  return names.map((name) => `${name}: was ${textOf(name, 0)}; is ${textOf(name, 1)}`)
}

function isWorse(name: string, before: number, now: number): boolean {
  const spareMs = name.includes('longest') ? LONGEST_SPARE_MS : SPARE_MS
  return now > FACTOR * before + (name.endsWith(' ms') ? spareMs : 0)
}
