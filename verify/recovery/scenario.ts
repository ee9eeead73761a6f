// Plays one overload on a virtual or real service, and judges the recovery. The service first runs without
// a limit, which shows its calm need of CPU time. Then each member gets a multiple of that, and the trigger comes.

import { type Rates, ratesOf, type Tally } from './application.ts'

export interface Service {
  readonly nowMs: number
  readonly size: number
  readonly warmUpSeconds: number
  run(ms: number): Promise<void>
  /** Starts members, and waits until they are ready. */
  add(count: number): Promise<void>
  /** The oldest members leave. */
  leave(count: number): Promise<void>
  /** The host of the oldest members falls silent. */
  lose(count: number): Promise<void>
  /** Sets the quota of each member. */
  limit(millicores: number): Promise<void>
  /** Sets the calls a second of each member. */
  load(rates: Rates): Promise<void>
  tally(fromMs: number, seconds: number): Promise<Tally>
  close(): Promise<void>
}

export interface Scenario {
  readonly members: number
  readonly trigger: keyof typeof TRIGGERS
  /** The quota, as a multiple of the calm need. */
  readonly headroom: number
  /** A multiple of the usual rates of calls. */
  readonly load: number
  /** The members that a deployment replaces at once. Default: a quarter, as in Kubernetes. */
  readonly surge?: number | undefined
  /** The judged time begins so long after the trigger has ended. */
  readonly afterSeconds: number
}

type Trigger = (service: Service, scenario: Scenario, need: number) => Promise<void>

export const TRIGGERS = {
  none: async () => {},
  /** Half of the calm need for 20 s. */
  async throttling(service, { headroom }, need) {
    await service.limit(need / 2)
    await service.run(20_000)
    await service.limit(need * headroom)
  },
  /** Five times the calls for 5 s. */
  async burst(service, { members, load }) {
    await service.load(ratesOf({ members, load: 5 * load }))
    await service.run(5000)
    await service.load(ratesOf({ members, load }))
  },
  /** Replaces all members. A new pod takes 10 s to become ready. */
  async deployment(service, { members, surge }: Pick<Scenario, 'members' | 'surge'>) {
    const step = surge ?? Math.ceil(members / 4)
    for (let rest = members; rest > 0; rest -= step) {
      await service.add(Math.min(step, rest))
      await service.run(10_000)
      await service.leave(Math.min(step, rest))
    }
  },
  /** A host with a quarter of the members. */
  'lost-host': (service, { members }) => service.lose(Math.floor(members / 4)),
} satisfies Record<string, Trigger>

const JUDGED_SECONDS = 10
/** The time limit of a call. */
export const OUTCOME_MS = 5000
const LATE_SHARE_MAX = 0.02
const BYTES_FACTOR_MAX = 1.5

export interface Verdict {
  readonly holds: boolean
  readonly text: string
}

/** Waits for the start of a tally, and returns that time. */
export async function nextSecond(service: Service): Promise<number> {
  const atMs = Math.ceil(service.nowMs / 1000) * 1000
  await service.run(Math.max(0, atMs - service.nowMs))
  return atMs
}

export async function play(service: Service, scenario: Scenario): Promise<Verdict> {
  await service.add(scenario.members - service.size)
  await service.load(ratesOf(scenario))
  await service.run(service.warmUpSeconds * 1000)
  const calm = await measure(service, 0)
  await service.limit(calm.each('cpuMs') * scenario.headroom)
  const startMs = await nextSecond(service)
  await TRIGGERS[scenario.trigger](service, scenario, calm.each('cpuMs'))
  await service.run(scenario.afterSeconds * 1000)
  const seconds = Math.floor((service.nowMs - startMs) / 1000)
  const after = await measure(service, OUTCOME_MS)
  const meanwhile = await service.tally(startMs, seconds)
  await service.close()
  return judge(calm, meanwhile, after)
}

async function measure(service: Service, waitMs: number) {
  const fromMs = await nextSecond(service)
  await service.run(JUDGED_SECONDS * 1000 + waitMs)
  const [tally, size] = [await service.tally(fromMs, JUDGED_SECONDS), service.size]
  /** A figure for one member and one second. */
  const each = (name: keyof Tally) => tally[name] / size / JUDGED_SECONDS
  return { size, each, ...tally }
}

type Measured = Awaited<ReturnType<typeof measure>>

function judge(calm: Measured, meanwhile: Tally, after: Measured): Verdict {
  const failed = after.calls - after.succeeded
  const lateCalls = 1 - after.prompt / after.calls
  const lateMessages = 1 - after.delivered / after.published / after.size
  const factor = (name: keyof Tally) => after.each(name) / calm.each(name)
  const isPrompt = Math.max(lateCalls, lateMessages) <= LATE_SHARE_MAX
  const percent = (share: number) => `${(100 * share).toFixed(1)}%`
  return {
    holds: failed === 0 && isPrompt && factor('bytes') < BYTES_FACTOR_MAX,
    text: [
      `calm need ${calm.each('cpuMs').toFixed()}m`,
      `meanwhile ${meanwhile.calls - meanwhile.succeeded} of ${meanwhile.calls} calls failed, with ${meanwhile.suspicions} suspicions and ${meanwhile.failures} failures`,
      `afterwards ${failed} failed, ${percent(lateCalls)} of calls and ${percent(lateMessages)} of messages late`,
      `bytes ×${factor('bytes').toFixed(2)}, CPU ×${factor('cpuMs').toFixed(2)}, TCP writes ×${factor('writes').toFixed(2)}`,
    ].join('; '),
  }
}
