// The scenes of `hearsay up` with many members: they join, an event spreads, a topic reaches all, an
// event outlives its source, another passes a tenth of the members that have ended, and all detect that.

import { hopCounter } from '../../../host/members/reports.ts'
import type { CommandContext } from '../../command.ts'
import { measuredText } from '../../terminal/time.ts'
import type { DemoOutput } from '../output.ts'
import { detectionFor, judgedByProgress, type Stage, type Step } from '../scenes.ts'
import { until } from '../until.ts'
import { checkCapacity, freeResources, gigabytes, needsOf, workersFor } from './capacity.ts'
import { LargeCluster } from './cluster.ts'
import type { EventName, Traffic } from './node-group.ts'

/** Each limit is a time without progress. All members share a few processors, so it grows with the rows of all tables. */
const workMs = (count: number) => Math.ceil(count ** 2 / 10_000) * 1000
const joinBoundMs = (count: number) => 20_000 + workMs(count)
const rumorBoundMs = (count: number) => Math.max(5, Math.ceil(count / 100)) * 1000
const POLL_MS = 250

interface Scene {
  readonly context: CommandContext
  readonly output: DemoOutput
  readonly cluster: LargeCluster
}

/** Plays all scenes. Returns their steps, and the name of a member that has ended. */
export async function playLarge(stage: Stage, count: number, output: DemoOutput) {
  const { context, agents } = stage
  const fits = checkCapacity(count, freeResources())
  const { memoryBytes, files } = needsOf(count)
  output.open(
    count,
    `each with its own sockets: one agent, and ${workersFor(count)} worker processes`,
  )
  output.note(
    `they need about ${gigabytes(memoryBytes)}, and ${files} open files a process; there is room for ${fits} members`,
  )
  output.scene('join', 'The members start and join one seed')
  const startMs = context.io.nowMs()
  const cluster = new LargeCluster(stage, await agents.openFirst(), count)
  const scene = { context, output, cluster }
  const joined = output.tell(await join(scene, startMs))
  if (joined.measuredMs === undefined) return { steps: [joined], victim: undefined }
  await cluster.followAgent()
  const steps = [joined, output.tell(await hello(scene)), output.tell(await topic(scene))]
  steps.push(output.tell(await loseSource(scene)))
  const endedMs = context.io.nowMs()
  steps.push(output.tell(await loseTenth(scene)), output.tell(await detect(scene, endedMs)))
  return { steps, victim: cluster.ended[0] }
}

async function join({ context, output, cluster }: Scene, startMs: number): Promise<Step> {
  const count = cluster.living.length
  const boundMs = joinBoundMs(count)
  let now = await cluster.progress()
  const text = () =>
    `${now.started} started, ${now.joined} joined, ${now.complete} see all ${count}`
  const progress = () => now.rows + now.joined + now.complete
  const isDone = await until({ text, boundMs, context, progress, pollMs: POLL_MS }, async () => {
    now = await cluster.progress()
    return now.complete === count
  })
  const { rows: _, ...figures } = now
  const { processorMs, memoryBytes } = figures
  if (!isDone) output.note(`${text()}; the processors may be too busy, so try fewer members`)
  output.note(
    `the workers used ${measuredText(processorMs)} of processor time and ${gigabytes(memoryBytes)}`,
  )
  return {
    ...judgedByProgress('join', isDone ? context.io.nowMs() - startMs : undefined, boundMs),
    figures,
  }
}

async function hello(scene: Scene): Promise<Step> {
  const { context, output, cluster } = scene
  const source = sourceOf(cluster)
  output.scene('rumor', `${source} sends an event`)
  const step = await spread(scene, 'rumor', 'hello')
  let traffic: readonly Traffic[] = []
  const wait = {
    text: 'counting the messages',
    boundMs: step.boundMs,
    context,
    pollMs: 2 * POLL_MS,
  }
  await until(wait, async () => {
    traffic = await cluster.traffic()
    return !traffic.some(({ isSending }) => isSending)
  })
  const messages = {
    sourceMessages: traffic.find(({ name }) => name === source)?.copies ?? 0,
    busiestMessages: Math.max(...traffic.map(({ copies }) => copies)),
    allMessages: traffic.reduce((sum, { copies }) => sum + copies, 0),
    directMessages: cluster.living.length - 1,
  }
  const row = (sender: string, sent: number) => [sender, `${sent}`, `${messages.directMessages}`]
  output.table({
    columns: ['MESSAGES OF', 'GOSSIP', 'DIRECT SENDING'],
    rows: [
      row('the source', messages.sourceMessages),
      row('the busiest member', messages.busiestMessages),
      row('all members', messages.allMessages),
    ],
  })
  return { ...step, figures: { ...step.figures, ...messages } }
}

async function topic({ context, output, cluster }: Scene): Promise<Step> {
  const source = sourceOf(cluster)
  const subscribers = cluster.living.length - 1
  output.scene('topic', `${subscribers} members subscribe to a topic, and ${source} publishes`)
  await cluster.publish(source)
  const boundMs = rumorBoundMs(subscribers)
  let times: readonly number[] = []
  const text = () => `reached ${times.length} of ${subscribers} subscribers`
  const progress = () => times.length
  const isDone = await until({ text, boundMs, context, progress, pollMs: POLL_MS }, async () => {
    times = await cluster.heardMs()
    return times.length === subscribers
  })
  const linksMax = Math.max(...(await cluster.traffic()).map(({ links }) => links))
  output.note(`${text()}; no member has more than ${linksMax} connections`)
  const measuredMs = isDone ? Math.max(...times) - Math.min(...times) : undefined
  return {
    ...judgedByProgress('topic', measuredMs, boundMs),
    figures: { reached: times.length, subscribers, linksMax },
  }
}

async function loseSource(scene: Scene): Promise<Step> {
  const title = `${sourceOf(scene.cluster)} sends another event, and ends at once without leaving`
  scene.output.scene('source-ends', title)
  return await spread(scene, 'source-ends', 'goodbye')
}

async function loseTenth(scene: Scene): Promise<Step> {
  const { output, cluster } = scene
  const tenth = cluster.living.filter((_, at) => at % 10 === 5)
  const title = `${tenth.length} more members end, and ${sourceOf(cluster)} sends an event at once`
  output.scene('tenth-ends', title)
  await cluster.end(tenth)
  return await spread(scene, 'tenth-ends', 'still-here')
}

function sourceOf({ living }: LargeCluster): string {
  return living[1] ?? ''
}

/** Sends an event, and waits until all other living members have received it. */
async function spread(
  { context, output, cluster }: Scene,
  step: Step['step'],
  event: EventName,
): Promise<Step> {
  const source = sourceOf(cluster)
  const others = cluster.living.length - 1
  // The news of the failures spreads at the same time, on the same processors.
  const boundMs = rumorBoundMs(others) + (step === 'tenth-ends' ? workMs(others) / 4 : 0)
  await cluster.send(source, event, { ends: step === 'source-ends' })
  let receipts = await cluster.receipts(event)
  const reached = () => receipts.filter(({ name }) => name !== source).length
  const text = () => `reached ${reached()} of ${others} living members`
  const isDone = await until(
    { text, boundMs, context, progress: reached, pollMs: POLL_MS },
    async () => {
      receipts = await cluster.receipts(event)
      return reached() === others
    },
  )
  const hopsOf = hopCounter(receipts)
  const hops = receipts.flatMap(({ name }) => hopsOf(name) ?? []).sort((a, b) => a - b)
  const [hopsMedian, hopsMax] = [hops[hops.length >> 1] ?? 0, hops.at(-1) ?? 0]
  output.note(`${text()}; hops: median ${hopsMedian}, at most ${hopsMax}`)
  const times = receipts.map(({ wallMs }) => wallMs)
  const measuredMs = isDone ? Math.max(...times) - Math.min(...times) : undefined
  return {
    ...judgedByProgress(step, measuredMs, boundMs),
    figures: { reached: reached(), others, hopsMedian, hopsMax },
  }
}

async function detect({ context, output, cluster }: Scene, endedMs: number): Promise<Step> {
  const { agent, ended, living } = cluster
  const count = living.length + ended.length
  output.scene('failure', `The others detect that ${ended.length} members have failed`)
  const boundMs =
    Math.round((3 * (await detectionFor(agent)).usualMs) / 1000) * 1000 + workMs(count)
  let size = count
  let now = await cluster.progress()
  const progress = () => -now.rows
  const text = () => `${agent.name} has detected ${count - size} of ${ended.length}`
  const isDone = await until({ text, boundMs, context, progress, pollMs: POLL_MS }, async () => {
    size = await cluster.sizeAtAgent()
    now = await cluster.progress()
    return await cluster.agrees()
  })
  const { processorMs, memoryBytes } = now
  const measuredMs = isDone ? context.io.nowMs() - endedMs : undefined
  return {
    ...judgedByProgress('failure', measuredMs, boundMs),
    figures: { processorMs, memoryBytes },
  }
}
