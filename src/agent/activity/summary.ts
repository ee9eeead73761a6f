// Merges the reports of members into the rows that commands and the dashboard show.

import type { Survey } from '../http/activity-shapes.ts'

const byName = (a: { name: string }, b: { name: string }) => a.name.localeCompare(b.name, 'en')

export function topicsOf({ members }: Survey) {
  const { rowOf, sorted } = table((name) => ({
    name,
    subscribers: [] as string[],
    published: 0,
    received: 0,
    errors: 0,
    invalid: 0,
    listenerErrors: 0,
  }))
  for (const { member, subscriptions, topics } of members) {
    for (const name of subscriptions) rowOf(name).subscribers.push(member)
    for (const topic of topics) {
      for (const field of ['published', 'received', 'errors', 'invalid', 'listenerErrors'] as const)
        rowOf(topic.name)[field] += topic[field]
    }
  }
  return sorted()
}

export function requestsOf({ members }: Survey) {
  const { rowOf, sorted } = table((name) => ({ name, count: 0, errors: 0, totalMs: 0 }))
  for (const request of members.flatMap(({ requests }) => requests)) {
    for (const field of ['count', 'errors', 'totalMs'] as const)
      rowOf(request.name)[field] += request[field]
  }
  return sorted()
}

/** One row for each job and member. Those with a present run come first. */
export function jobsOf({ members }: Survey) {
  return members
    .flatMap(({ member, jobs, running }) =>
      jobs.map((job) => ({
        ...job,
        member,
        running: running.filter(({ name }) => name === job.name),
      })),
    )
    .sort((a, b) => b.running.length - a.running.length || byName(a, b))
}

/** The singletons that run, each with its member. */
export function singletonsOf(survey: Survey) {
  return jobsOf(survey).flatMap(({ running, member, errors }) =>
    running.flatMap(({ kind, key, forMs }) =>
      kind === 'singleton' ? { name: key, member, forMs, errors } : [],
    ),
  )
}

/** The members that grant locks and jobs, as the member `seenBy` knows them. Empty before they are chosen. */
export function votersOf({ members }: Survey, seenBy: string): readonly string[] {
  return members.find(({ member }) => member === seenBy)?.council?.seats.toSorted() ?? []
}

/** One row for each lock; it has two holders only after a partition. Those with the longest wait come first. */
export function locksOf({ members }: Survey) {
  const { rowOf, sorted } = table((name) => ({
    name,
    holders: [] as { member: string; forMs: number }[],
    waiting: 0,
    waitMs: 0,
    timedOut: 0,
    refused: undefined as number | undefined,
  }))
  for (const { member, locks } of members) {
    for (const { name, heldMs, waiting, waitMs, timedOut, refused } of locks) {
      const row = rowOf(name)
      if (heldMs !== undefined) row.holders.push({ member, forMs: heldMs })
      row.waiting += waiting
      row.waitMs = Math.max(row.waitMs, waitMs)
      row.timedOut += timedOut
      if (refused) row.refused = (row.refused ?? 0) + refused
    }
  }
  // A single refused try is normal, so it does not keep a free lock in the list.
  return sorted()
    .filter((row) => row.holders.length + row.waiting + row.timedOut > 0 || row.refused !== 1)
    .filter(({ holders, waiting }) => holders.length + waiting > 0)
    .sort((a, b) => b.waitMs - a.waitMs)
}

export type LockRow = ReturnType<typeof locksOf>[number]

/** The members without a report, by reason. */
export function gapsOf({ silent, cannotSay, notAsked }: Survey) {
  return [
    { names: silent, reason: 'no answer' },
    { names: cannotSay, reason: 'cannot answer (another program)' },
    { names: notAsked, reason: 'not asked, because the cluster is too large' },
  ].filter(({ names }) => names.length > 0)
}

function table<Row extends { name: string }>(create: (name: string) => Row) {
  const rowByName = new Map<string, Row>()
  const rowOf = (name: string): Row => {
    const row = rowByName.get(name) ?? create(name)
    rowByName.set(name, row)
    return row
  }
  return { rowOf, sorted: () => [...rowByName.values()].sort(byName) }
}

/** The members that any report calls slow, the slowest first. */
export function slowMembersOf({ members }: Survey) {
  const all = members
    .flatMap(({ slowMembers }) => slowMembers)
    .sort((a, b) => b.blockMs - a.blockMs)
  const seen = new Set<string>()
  return all.filter(({ name }) => !seen.has(name) && seen.add(name))
}
