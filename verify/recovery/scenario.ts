// Plays one overload on a virtual or real service, and judges it by the promise of docs/performance/cpu.md.
// The service first runs without a limit, which shows the calm need of its busiest member. Then each member
// gets the quota that the manual advises for that need, and the trigger comes.

import { type Rates, ratesOf, sumOf, type Tally } from './application.ts'
import { judge, type Measured, type Verdict } from './judge.ts'
import { advisedMillicores } from './quota.ts'

/** How many voters there were, and how many of them a lost host has taken. */
export interface Loss {
  readonly voters: number
  readonly lost: number
}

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
  lose(count: number): Promise<Loss>
  /** Sets the quota of each member. */
  limit(millicores: number): Promise<void>
  /** Sets the calls a second of each member. */
  load(rates: Rates): Promise<void>
  /** One for each member that has ever run. */
  tallies(fromMs: number, seconds: number): Promise<readonly Tally[]>
  close(): Promise<void>
}

export interface Scenario {
  readonly members: number
  readonly trigger: keyof typeof TRIGGERS
  /** The quota of each member. Default: the advised one. */
  readonly millicores?: number | undefined
  /** A multiple of the usual rates of calls. */
  readonly load: number
  /** The members that a deployment replaces at once. Default: a quarter, as in Kubernetes. */
  readonly surge?: number | undefined
}

interface Millicores {
  /** The calm need of the average member. */
  readonly need: number
  readonly quota: number
}

type Trigger = (
  service: Service,
  scenario: Scenario,
  cpu: Millicores,
) => Promise<void> | Promise<Loss>

export const TRIGGERS = {
  none: async () => {},
  /** Half of the calm need for 20 s. */
  async throttling(service, _, { need, quota }) {
    await service.limit(need / 2)
    await service.run(20_000)
    await service.limit(quota)
  },
  /** Five times the calls for 5 s. */
  async burst(service, { members, load }) {
    await service.load(ratesOf({ members, load: 5 * load }))
    await service.run(5000)
    await service.load(ratesOf({ members, load }))
  },
  /** Replaces all members. A new pod takes 10 s to become ready. */
  async deployment(service, { members, surge }) {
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
const OUTCOME_MS = 5000
const RECOVERY_SECONDS = 30
/** Locks wait so long for most voters, by docs/guarantees/partitions.md: a DNS cache of 30 s lists the members here. */
const LOST_VOTERS_SECONDS = 120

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
  const quota = scenario.millicores ?? advisedMillicores(calm.size, calm.busiestMillicores)
  await service.limit(quota)
  const startMs = await nextSecond(service)
  const need = calm.cpuMs / calm.size / calm.seconds
  const loss = await TRIGGERS[scenario.trigger](service, scenario, { need, quota })
  const waitSeconds = loss && loss.lost > loss.voters / 2 ? LOST_VOTERS_SECONDS : RECOVERY_SECONDS
  await service.run(waitSeconds * 1000)
  const seconds = Math.floor((service.nowMs - startMs) / 1000)
  const after = await measure(service, OUTCOME_MS)
  const meanwhile = sumOf(await service.tallies(startMs, seconds))
  await service.close()
  const isDeployment = scenario.trigger === 'deployment'
  return judge({ calm, quota, meanwhile, waitSeconds, after, isDeployment })
}

async function measure(service: Service, waitMs: number): Promise<Measured> {
  const fromMs = await nextSecond(service)
  await service.run(JUDGED_SECONDS * 1000 + waitMs)
  const tallies = await service.tallies(fromMs, JUDGED_SECONDS)
  const busiestMillicores = Math.max(...tallies.map(({ cpuMs }) => cpuMs)) / JUDGED_SECONDS
  return { ...sumOf(tallies), size: service.size, seconds: JUDGED_SECONDS, busiestMillicores }
}
