// Checks that work in progress can finish during `leave()`. A handler or the section of a lock works for
// a while, and then locks, writes, publishes or asks. New jobs must not begin meanwhile.

import { KNOWN_MS } from '../outages.ts'
import { pick } from '../plan.ts'
import { type Call, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { isCalm } from './conditions.ts'
import { Executions } from './executions.ts'

const NAME = 'orders'
const STEPS = ['lock', 'write', 'publish', 'broadcast', 'ask another', 'ask itself'] as const
/** How long after `leave()` the work takes its step. */
const STEPS_AFTER_MS = [0, 30, 100, 1500, 3000]
/** The default of `leaveTimeoutMs`, less the time for a step and its answer. */
const FINISH_MS = 4000
const WAIT_MS = 20_000
const TASKS = 3

interface Task {
  readonly id: number
  readonly run: Run
  readonly step: (typeof STEPS)[number]
  readonly stepMs: number
  /** A member that is likely to stay. It sends the request, and observes the effect. */
  readonly witness: Run
  beganMs: number
  hasEffect: boolean
}

const CALLS: Record<Exclude<Task['step'], 'lock'>, (task: Task) => Promise<unknown>> = {
  write: ({ run, id }) => run.node.state.map(NAME).set(`${id}`, true),
  publish: ({ run, id }) => run.node.topic(NAME, { receipts: id % 2 === 0 }).publish(`${id}`),
  broadcast: ({ run, id }) => run.node.broadcast(NAME, `${id}`),
  'ask another': ({ run, witness }) => run.node.request(witness.name, 'mail'),
  'ask itself': ({ run }) => run.node.request({}, `render ${run.id}`),
}

export const handlers: MakeWorkload = (world, random) => {
  const tasks: Task[] = []
  const calls = new Map<Task, Call<unknown>>()
  const account = new Executions(world, 'account', undefined)

  function lockAccount(run: Run): Promise<void> {
    return run.node.lock(account.key, (grant) =>
      account.execute(run, grant, 20, 'ignores its signal'),
    )
  }

  async function work(task: Task): Promise<void> {
    task.beganMs = world.nowMs
    await Promise.race([
      world.sleep(task.run, Math.max(0, task.stepMs - world.nowMs)),
      task.run.node.closed,
    ])
    // Another member has the lock first, so the task must wait for it.
    if (task.step === 'lock' && world.active.includes(task.witness))
      lockAccount(task.witness).catch(() => {})
    await (task.step === 'lock' ? lockAccount(task.run) : CALLS[task.step](task))
  }

  function begin(task: Task): Call<unknown> {
    const { id, run, step, witness } = task
    if (random.chance(0.3))
      return world.call(run, `section with ${step}`, () =>
        run.node.lock(`order ${id}`, () => work(task)),
      )
    return world.call(witness, `handler with ${step}`, () =>
      witness.node.request(run.name, NAME, `${id}`, { timeoutMs: WAIT_MS }),
    )
  }

  /** Sends a request that finds its handler, so that it arrives just after `leave()` has begun. */
  function beginLate(task: Task): void {
    const { id, run, step, witness } = task
    if (!world.active.includes(witness)) return
    const ask = () => witness.node.request({}, `${NAME} ${run.id}`, `${id}`, { timeoutMs: WAIT_MS })
    calls.set(task, world.call(witness, `late handler with ${step}`, ask))
  }

  return {
    start: (run) => serve(run, tasks, work),
    act() {},
    beforeLeave(run, inMs) {
      const witness = world.active.findLast((one) => one !== run && one.role === 'service')
      if (witness === undefined) return
      // A leaving process may refuse a late request only if its caller has another choice.
      witness.node.onRequest(`${NAME} ${run.id}`, () => 'moved')
      for (let left = random.below(TASKS + 1); left > 0; left--) {
        const stepMs = world.nowMs + inMs + pick(random, STEPS_AFTER_MS)
        const step = pick(random, STEPS)
        const id = tasks.length
        const task = { id, run, step, stepMs, witness, beganMs: NEVER, hasEffect: false }
        tasks.push(task)
        if (random.chance(0.7)) calls.set(task, begin(task))
        else world.cluster.after(inMs - world.plan.delayMs / 4, () => beginLate(task))
      }
      void world.sleep(run, inMs + 1).then(() => checkNoNewJob(world, run))
    },
    check() {
      for (const [task, call] of calls) checkTask(world, task, call)
    },
  }
}

function serve(run: Run, tasks: readonly Task[], work: (task: Task) => Promise<void>): void {
  const { node } = run
  const note = (text: string) => {
    const task = tasks[Number(text)]
    if (task?.witness === run) task.hasEffect = true
  }
  for (const name of [NAME, `${NAME} ${run.id}`])
    node.onRequest(name, ({ text }) => work(tasks[Number(text)] as Task))
  watchKeys(run, note).catch(() => {})
  node.onRequest('mail', () => 'sent')
  node.onRequest(`render ${run.id}`, () => 'page')
  node.on('user', ({ name, text }) => name === NAME && note(text))
  node
    .topic(NAME)
    .subscribe(({ text }) => note(text))
    .catch(() => {})
}

async function watchKeys({ node }: Run, note: (key: string) => void): Promise<void> {
  for await (const change of node.state.map(NAME).watch())
    if (change.kind === 'set') note(change.key)
}

async function checkNoNewJob(world: World, run: Run): Promise<void> {
  if (run.stopMs === NEVER) return
  let hasRun = false
  const job = () => {
    hasRun = true
  }
  const moment = { what: `a job of ${run.id}`, atMs: world.nowMs }
  await run.node.once(`late ${run.id}`, job, { ttlMs: 3_600_000 }).catch(() => {})
  world.checkThat('leaving process begins no job', 'leave', moment, !hasRun, 'begins')
}

function checkTask(world: World, task: Task, call: Call<unknown>): void {
  const { beganMs, run, step, stepMs, witness } = task
  const untilMs = stepMs + KNOWN_MS
  const hasBegun = beganMs <= run.stopMs || call.what.startsWith('late')
  // Busy processes also need time for the sections that are ahead.
  const slackMs = step === 'lock' ? 2 * world.slackMs : world.slackMs
  const isInTime = hasBegun && stepMs + slackMs <= run.stopMs + FINISH_MS
  if (run.stopMs === NEVER || !isInTime || !isCalm(world, call.atMs, untilMs)) return
  if (witness.stopMs <= call.settledMs) return
  const at = `on ${run.id}, ${Math.round(stepMs - run.stopMs)} ms after its leave()`
  const { error } = call
  world.checkThat(
    'work in progress finishes',
    'leave',
    call,
    !error,
    `fails ${at}: ${error?.message}`,
  )
  if (
    error ||
    beganMs === NEVER ||
    witness.stopMs <= untilMs ||
    !['write', 'publish', 'broadcast'].includes(step)
  )
    return
  const text = `succeeds ${at}, but does not reach ${witness.id}`
  world.checkThat('work in progress takes effect', 'delivery', call, task.hasEffect, text)
}
