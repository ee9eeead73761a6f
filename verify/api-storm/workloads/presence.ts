// Checks the row of `presence`: members list exactly the open connections of running processes, and the
// joins and leaves that a listener receives add up to that list.

import type { PresentUser, Tracked } from 'hearsay'
import { pick } from '../plan.ts'
import { isReady, type MakeWorkload, NEVER, type Rule, type Run, type World } from '../world.ts'
import { silenceKnownMs } from './detection.ts'

const ROOMS = ['a', 'b']
const USERS = ['ann', 'bob', 'cy', 'di', 'ed', 'flo', 'gus', 'hal']
/** Connections that share a page, fill one, and fit into no packet. */
const TEXT_LENGTHS = [0, 0, 200, 950]
/** In a healthy network, all members have a change after this time. */
const SPREAD_MS = 10_000
/** `stateDeadVisibleMs`, and the delay of timers. */
const VISIBLE_MS = 5100

/** `id` is the index of a `Version`. */
interface Meta {
  readonly id: number
  readonly text: string
}

/** A connection with one `meta`. An update ends it, and begins another. */
interface Version {
  readonly run: Run
  readonly room: string
  readonly user: string
  readonly tracked: Tracked<Meta>
  readonly fromMs: number
  toMs: number
}

export const presence: MakeWorkload = (world, random) => {
  const versions: Version[] = []
  const listenerChecks: (() => void)[] = []
  const change = (run: Run) => {
    const meta = { id: versions.length, text: 'x'.repeat(pick(random, TEXT_LENGTHS)) }
    const times = { fromMs: world.nowMs, toMs: NEVER }
    const open = versions.filter((one) => one.run === run && one.toMs === NEVER)
    const old = open[random.below(8)]
    if (old === undefined) {
      const [room, user] = [pick(random, ROOMS), pick(random, USERS)]
      world.noteValue(run, meta.text)
      const tracked = run.node.presence<Meta>(room).track(user, meta)
      return void versions.push({ run, room, user, tracked, ...times })
    }
    old.toMs = world.nowMs
    if (random.chance(0.7)) return old.tracked.untrack()
    world.noteValue(run, meta.text)
    old.tracked.update(meta)
    versions.push({ ...old, ...times })
  }
  return {
    start(run) {
      for (const room of ROOMS) listenerChecks.push(listen(world, run, room))
      run.node.on('member-failed', ({ member }) => void checkEnd(world, run, member.name))
    },
    act(run) {
      const sinceMs = world.nowMs - SPREAD_MS
      // Writes with a clock that is ahead wait until the members have compared their times.
      const hasWrongClock = world.hasWrongClock(sinceMs, world.nowMs)
      if (!hasWrongClock && run.readyMs < sinceMs && world.isHealthy(sinceMs, world.nowMs))
        checkLists(world, 'delivery', run, versions)
      for (let left = 1 + random.below(3); left > 0; left--) change(run)
    },
    check() {
      for (const run of world.callers) checkLists(world, 'recovers', run, versions)
      for (const check of listenerChecks) check()
    },
  }
}

/** Builds a room from its changes alone. Returns a check that compares the result with `list`. */
function listen(world: World, run: Run, name: string): () => void {
  const room = run.node.presence(name)
  const users = new Map<string, PresentUser>()
  room.onChange((change) => {
    for (const kind of ['joins', 'updates', 'leaves'] as const) {
      for (const one of change[kind]) {
        if (users.has(one.user) === (kind === 'joins'))
          report(world, 'order', run, `gets ${one.user} in ${kind} out of turn`)
        if (kind === 'leaves') users.delete(one.user)
        else users.set(one.user, one)
        world.count(`presence: ${kind}`)
      }
    }
  })
  return () => {
    const built = [...users.keys()].sort().map((user) => users.get(user))
    if (run.stopMs === NEVER && JSON.stringify(built) !== JSON.stringify(room.list()))
      report(world, 'delivery', run, `has missed a change of room ${name}`)
  }
}

/** The connections of a member go 5 s after it has failed. */
async function checkEnd(world: World, reader: Run, name: string): Promise<void> {
  const { nowMs: failedMs } = world
  await world.sleep(reader, VISIBLE_MS + world.slackMs)
  const hasRun = world.runs.some((run) => run.name === name && run.endMs > failedMs)
  if (hasRun || !isReady(reader) || reader.stopMs < NEVER || reader.pausedUntilMs > failedMs) return
  world.judge('presence ends in time')
  const users = ROOMS.flatMap((room) => reader.node.presence(room).list())
  if (users.some(({ connections }) => connections.some(({ member }) => member === name)))
    report(world, 'time', reader, `still lists users of the failed ${name}`)
}

function checkLists(world: World, rule: Rule, reader: Run, versions: readonly Version[]): void {
  const listed = ROOMS.flatMap((room) =>
    reader.node
      .presence<Meta>(room)
      .list()
      .flatMap(({ user, connections }) =>
        connections.map(({ member, meta }) => `${meta.id}: ${user} in ${room} at ${member}`),
      ),
  )
  world.judge('presence lists the connections')
  if (new Set(listed).size < listed.length) report(world, 'duplicates', reader, `lists ${listed}`)
  for (const [id, version] of versions.entries()) {
    const text = `${id}: ${version.user} in ${version.room} at ${version.run.name}`
    const isListed = listed.includes(text)
    if (isListed ? mustBeGone(world, version) : mustBeListed(version, world.nowMs))
      report(world, rule, reader, `${isListed ? 'still lists' : 'lacks'} connection ${text}`)
  }
}

function mustBeListed({ run, fromMs, toMs }: Version, nowMs: number): boolean {
  return toMs === NEVER && run.stopMs === NEVER && Math.max(fromMs, run.readyMs) + SPREAD_MS < nowMs
}

function mustBeGone(world: World, { run, toMs }: Version): boolean {
  const { nowMs, slackMs } = world
  if (toMs + SPREAD_MS < Math.min(nowMs, run.stopMs)) return true
  return run.endMs + silenceKnownMs(world, run) + VISIBLE_MS + slackMs < nowMs
}

function report(world: World, rule: Rule, run: Run, text: string): void {
  world.violations.push({ rule, what: `${run.id} at ${Math.round(world.nowMs)} ms ${text}` })
}
