// Merges the results of several rounds, which have one shape, into one.

import { median } from './lines.ts'

/** Takes the median of each number. Where other values differ between the rounds, it lists them all. */
export function medianOf<T>(rounds: readonly T[]): T
export function medianOf(rounds: readonly unknown[]): unknown {
  const [first] = rounds
  if (rounds.every((one) => typeof one === 'number')) return median(rounds)
  if (!isObject(first) || !rounds.every(isObject)) return new Set(rounds).size > 1 ? rounds : first
  const at = (key: string | number) => medianOf(rounds.map((one) => Reflect.get(one, key)))
  if (Array.isArray(first)) return first.map((_, index) => at(index))
  return Object.fromEntries(Object.keys(first).map((key) => [key, at(key)]))
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
