// Schemas of the reports in which members say what their applications do.

import * as v from 'valibot'

const text = v.string()
const number = v.pipe(v.number(), v.finite())
const names = v.array(text)
const call = v.object({ name: text, count: number, errors: number, totalMs: number })
const lock = v.object({
  name: text,
  heldMs: v.optional(number),
  waiting: number,
  waitMs: number,
  timedOut: number,
  refused: v.optional(number),
})

export const report = v.object({
  uptimeMs: number,
  requests: v.array(call),
  topics: v.array(v.object({ name: text, published: number, received: number, errors: number })),
  subscriptions: names,
  moreSubscriptions: v.boolean(),
  jobs: v.array(v.object({ ...call.entries, lastSuccessMs: v.optional(number) })),
  stalls: v.optional(v.array(v.object({ name: text, reached: number, needed: number }))),
  running: v.array(v.object({ name: text, key: text, kind: text, forMs: number })),
  moreRunning: v.boolean(),
  locks: v.optional(v.array(lock)),
  moreLocks: v.optional(v.boolean()),
  queues: v.array(v.object({ to: text, messages: number, bytes: number, waitMs: number })),
  unreachable: names,
  slowMembers: v.optional(v.array(v.object({ name: text, blockMs: number }))),
  brokenPaths: v.optional(v.array(v.object({ to: text, protocol: text, reason: text }))),
  disk: v.optional(v.object({ failure: v.optional(text) })),
})

export const survey = v.object({
  members: v.array(v.object({ member: text, ...report.entries })),
  silent: names,
  cannotSay: names,
  notAsked: names,
})
export type Survey = v.InferOutput<typeof survey>
