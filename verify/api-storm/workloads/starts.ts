// Checks that ready means ready: a new process gives no answer before its join. Then it has the shared values and gets free keys, and its join
// stalls no other member. A start that fails names the member that does not answer.

import { pick } from '../plan.ts'
import { type Call, causeOf, type MakeWorkload, NEVER, type Run, type World } from '../world.ts'
import { firstGrantMs, isCalm } from './conditions.ts'
import { hasCouncil } from './council.ts'

const MAP = 'flags'
/** Each writer keeps the time of its last write here. */
const LOAD = 'load'
/** When a running member takes a free lock, after the start of another. */
const PROBES_MS = [0, 150, 600]

interface Start {
  readonly call: Call<number>
  /** The members that had all values when it began. */
  readonly keepers: readonly Run[]
}

const keysAt = ({ node }: Run) => node.state.map(MAP).keys().length

export const starts: MakeWorkload = (world, random) => {
  const { storeKeys = 1, writes } = world.plan
  const all: Start[] = []
  const grants: Call<unknown>[] = []
  const probes: Call<unknown>[] = []
  const take = (run: Run, kind: 'lock' | 'once') =>
    world.call<unknown>(run, `free ${kind}`, (id) =>
      kind === 'lock'
        ? run.node.lock(`free ${id}`, () => {})
        : run.node.once(`free ${id}`, () => {}, { ttlMs: 3_600_000 }),
    )

  async function probe(run: Run, afterMs: number): Promise<void> {
    await world.sleep(run, afterMs)
    if (run.stopMs === NEVER) probes.push(take(run, 'lock'))
  }

  async function takeWhenReady(run: Run, kind: 'lock' | 'once'): Promise<void> {
    await run.node.ready()
    if (run.stopMs === NEVER) grants.push(take(run, kind))
  }

  async function keepWriting(
    run: Run,
    { everyMs, bytes }: NonNullable<typeof writes>,
  ): Promise<void> {
    const load = run.node.state.map(LOAD)
    const isAwaited = () =>
      all.length <= world.plan.nodes || all.some(({ call }) => call.settledMs === NEVER)
    await world.sleep(run, (world.plan.faults[0]?.atMs ?? 0) - 1000 + random.below(everyMs))
    while (isAwaited()) {
      load.set(run.name, `${world.nowMs}`.padEnd(bytes)).catch(() => {})
      await world.sleep(run, everyMs)
    }
  }

  return {
    start(run) {
      if (world.runs.length === 1) fill(run, storeKeys)
      const isFirst = run.startMs < 0
      const keepers = world.readers.filter(
        (one) => !isFirst && one.role === 'service' && keysAt(one) === storeKeys,
      )
      if (isFirst && writes !== undefined) void keepWriting(run, writes)
      const written = writes === undefined ? [] : writesAtAll(keepers)
      const call = world.call(run, 'state.ready', async () => {
        await run.node.state.ready()
        if (written.length > 0) checkWrites(world, run, written)
        return keysAt(run)
      })
      all.push({ call, keepers })
      if (keepers.length > 0) void checkFirstRead(world, { run, keepers }, storeKeys)
      const [oldest] = keepers
      if (oldest === undefined) return
      takeWhenReady(run, pick(random, ['lock', 'once'] as const)).catch(() => {})
      void probe(oldest, pick(random, PROBES_MS))
    },
    act() {},
    check() {
      for (const start of all) checkStart(world, start, storeKeys)
      for (const call of grants) checkGrant(world, 'ready process gets a free key in time', call)
      for (const call of probes) checkGrant(world, 'join stalls no member', call)
    },
  }
}

function fill({ node }: Run, keys: number): void {
  const flags = node.state.map(MAP)
  for (let at = 0; at < keys; at++)
    flags.set(`flag ${at}`, { isOn: true, note: `rule ${at * 7919}` }).catch(() => {})
}

type Write = readonly [writer: string, atMs: number]

const writeAt = ({ node }: Run, writer: string) => Number(node.state.map(LOAD).get(writer) ?? 0)

/** The last write of each member that all of them hold. */
function writesAtAll(runs: readonly Run[]): readonly Write[] {
  return runs.map(({ name }) => [name, Math.min(...runs.map((run) => writeAt(run, name)))])
}

function checkWrites(world: World, run: Run, written: readonly Write[]): void {
  const lacking = written.filter(([writer, atMs]) => writeAt(run, writer) < atMs)
  const cause = { what: `the start of ${run.id}`, atMs: run.startMs }
  const text = `lacks writes of ${lacking.map(([writer]) => writer).join(', ')}`
  world.checkThat(
    'ready process has the writes before its start',
    'delivery',
    cause,
    lacking.length === 0,
    text,
  )
}

/** Reads as early as the node allows, and at the latest when `createNode` would resolve. */
async function checkFirstRead(
  world: World,
  { run, keepers }: Pick<Start, 'keepers'> & { readonly run: Run },
  storeKeys: number,
): Promise<void> {
  let keys: number | undefined
  const read = () => {
    try {
      keys ??= keysAt(run)
    } catch (error) {
      if (causeOf(error as Error) !== 'HEARSAY_NOT_READY') throw error
    }
  }
  void run.node.ready().then(read, () => {})
  for (let ms = 1; keys === undefined; ms = Math.min(2 * ms, 500)) {
    read()
    if (keys === undefined) await world.sleep(run, ms)
  }
  // A keeper that is only paused must be waited for. Other outages can hide it from new processes that find each other.
  const isHidden = world.outagesIn(run.startMs, world.nowMs).some(({ kind }) => kind !== 'pause')
  if (isHidden || !keepers.some(({ stopMs }) => stopMs > world.nowMs)) return
  const cause = { what: `the start of ${run.id}`, atMs: run.startMs }
  const text = `first reads ${keys} of ${storeKeys} values`
  world.checkThat('no answer before the join', 'delivery', cause, keys === storeKeys, text)
}

function checkStart(world: World, { call, keepers }: Start, storeKeys: number): void {
  const { atMs, error, run, settledMs, value } = call
  if (run.stopMs <= settledMs) return
  if (isCalm(world, atMs, settledMs))
    world.checkThat('process becomes ready', 'recovers', call, !error, `fails: ${error?.message}`)
  if (error !== undefined) return checkBlame(world, call, error)
  const hasKeeper = keepers.some(({ stopMs }) => stopMs > settledMs)
  if (!hasKeeper || !world.isHealthy(atMs, settledMs)) return
  const text = `resolves with ${value} of ${storeKeys} values`
  world.checkThat('ready process has the store', 'delivery', call, value === storeKeys, text)
}

/** Applies if paused members are the only cause. */
function checkBlame(world: World, call: Call<unknown>, { message }: Error): void {
  const { atMs, settledMs } = call
  const paused = world.runs.filter(({ pausedUntilMs }) => pausedUntilMs > settledMs)
  const isOnlyCause =
    world.outagesIn(atMs, settledMs).every(({ kind }) => kind === 'pause') &&
    !world.runs.some(({ isKilled, stopMs }) => isKilled && stopMs <= settledMs)
  if (paused.length === 0 || !isOnlyCause) return
  const words = message.split(/[\s,;'"()]+/).map((word) => word.replace(/[:.]$/, ''))
  const isNamed = paused.some(({ name, node }) =>
    [name, node.address].some((one) => words.includes(one)),
  )
  const text = `fails with "${message}"`
  world.checkThat('failed start names the silent member', 'errors', call, isNamed, text)
}

function checkGrant(
  world: World,
  check: 'ready process gets a free key in time' | 'join stalls no member',
  call: Call<unknown>,
): void {
  const { atMs, error, run, settledMs } = call
  if (run.stopMs <= settledMs || !isCalm(world, atMs, settledMs)) return
  if (!hasCouncil(world, atMs, settledMs)) return
  world.checkTime(check, call, error ? NEVER : settledMs, firstGrantMs(world))
}
