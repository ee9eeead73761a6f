// The one rule for majorities, of writes with `acks: 'majority'` and of jobs that run once.
// `state/counted-members.ts` says which members count.

/** The number of members that are more than half of `size`. */
export function majorityOf(size: number): number {
  return Math.floor(size / 2) + 1
}
