// Checks the guarantees of keyed requests with a service that keeps documents in its owner's memory: one owner at a
// time, hand-overs that drain and keep the order, and no lost confirmed edit. Two handlers edit each document.
//
// The service drops a document at `owners-change`, and its store refuses only a token that is outdated. So an owner
// that misses an absence overwrites the edits of others.

import type { KeyOwnership, Message } from 'hearsay'
import { KNOWN_MS } from '../outages.ts'
import { pick } from '../plan.ts'
import {
  type Call,
  type MakeWorkload,
  NEVER,
  ORIGIN_MS,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { isConnected, stopsIn } from './conditions.ts'
import { mayLackOwner, maySplit } from './council.ts'
import { Executions } from './executions.ts'

const NAMES = ['edit', 'rename']
const KEYS = ['a', 'b', 'c', 'd']
const WORK_MS = [0, 5, 20, 100]
/** The failures of one handler after which an owner takes a new token. */
const REFUSALS = 3
const TIMEOUT_MS = 20_000
/** Edits around each leave and fault. */
const EDITS = 12

interface Edit {
  readonly name: string
  readonly key: string
  readonly call: Call<Message>
}

interface Document {
  readonly owners: Executions
  fence: number
  /** The calls that met a fence from a clock that was ahead of the owner's, and those that earn the owner a new token. */
  readonly behind: Set<number>
  /** The ids of the calls, in the order in which they have run. */
  edits: readonly number[]
}

export const shards: MakeWorkload = (world, random) => {
  const edits: Edit[] = []
  const documents = new Map<string, Document>(
    KEYS.map((key) => [
      key,
      {
        owners: new Executions(world, `shard key ${key}`, undefined),
        fence: 0,
        behind: new Set(),
        edits: [],
      },
    ]),
  )

  function edit(run: Run, key: string): void {
    const name = pick(random, NAMES)
    const ask = (id: number) =>
      run.node.request({ key }, name, [key, id], { timeoutMs: TIMEOUT_MS })
    edits.push({ name, key, call: world.call(run, 'edit', ask) })
  }

  function editFrom(inMs: number): void {
    const [key, [run]] = [pick(random, KEYS), world.callers.slice(random.below(2))]
    const gapMs = Math.max(2, world.plan.delayMs / 2)
    for (let at = -2; at < EDITS - 2; at++)
      world.cluster.after(Math.max(0, inMs + at * gapMs), () => {
        if (run !== undefined && world.callers.includes(run)) edit(run, key)
      })
  }

  return {
    start: (run) => void (serves(run) && serve(world, run, documents, () => pick(random, WORK_MS))),
    beforeLeave: (_, inMs) => editFrom(inMs),
    afterFault: () => editFrom(0),
    act(run) {
      const key = pick(random, KEYS)
      for (let left = 1 + random.below(2); left > 0; left--) edit(run, key)
    },
    check() {
      const lastByCaller = new Map<string, Call<Message>>()
      for (const { name, key, call } of edits) {
        const saved = documents.get(key)?.edits ?? []
        // No member can know the tokens of a side that has stopped.
        const isBehind =
          documents.get(key)?.behind.has(call.id) && maySplit(world, undefined, 0, call.settledMs)
        if (!isBehind && isDue(world, call))
          world.checkThat('edit is answered', 'recovers', call, !call.error, `fails: ${call.error}`)
        if (call.value === undefined) continue
        const at = saved.indexOf(call.id)
        const isKept = at >= 0 && at === saved.lastIndexOf(call.id)
        world.checkThat('confirmed edit is kept', 'delivery', call, isKept, 'is lost or doubled')
        const last = lastByCaller.get(`${call.run.id} ${name} ${key}`)
        lastByCaller.set(`${call.run.id} ${name} ${key}`, call)
        if (!isKept || last === undefined || !keepsOrder(world, last)) continue
        const holds = saved.indexOf(last.id) < at
        world.checkThat('edits keep their order', 'order', call, holds, `overtakes ${last.id}`)
      }
    },
  }
}

function serve(
  world: World,
  run: Run,
  documents: ReadonlyMap<string, Document>,
  workMs: () => number,
): void {
  const { node } = run
  const loaded = new Map<string, readonly number[]>()
  const refusalsByKey = new Map<string, number>()
  const ownershipByKey = new Map<string, KeyOwnership>()
  node.on('owners-change', () => {
    for (const key of loaded.keys())
      if (node.owner(key, { handler: 'edit' }) !== node.name) loaded.delete(key)
  })
  const apply = async (key: string, id: number, ownership: KeyOwnership) => {
    const document = documents.get(key) as Document
    if (ownershipByKey.get(key) !== ownership) void document.owners.execute(run, ownership, NEVER)
    ownershipByKey.set(key, ownership)
    const clockUs = 1000 * (ORIGIN_MS + world.nowMs + run.clockOffsetMs)
    if (document.fence > Math.max(ownership.token, clockUs)) document.behind.add(id)
    if (document.fence > ownership.token) {
      const refusals = (refusalsByKey.get(key) ?? 0) + 1
      refusalsByKey.set(key, refusals)
      if (refusals <= REFUSALS * NAMES.length) document.behind.add(id)
    }
    fence(document, ownership)
    const next = [...(loaded.get(key) ?? document.edits), id]
    await world.sleep(run, workMs())
    const { reason } = ownership.signal
    const call = world.calls[id] as Call<unknown>
    const holds = reason === undefined || 'code' in reason
    world.checkThat('hand-over drains', 'leave', call, holds, `loses its key at ${run.id}`)
    fence(document, ownership)
    document.edits = next
    loaded.set(key, next)
    return ''
  }
  for (const name of NAMES)
    node.onRequest<[string, number], string>(
      name,
      ({ value, ownership }) => apply(...value, ownership as KeyOwnership),
      { inTurn: true },
    )
}

function fence(document: Document, { token }: KeyOwnership): void {
  if (document.fence > token) throw Object.assign(new Error('outdated'), { code: 'FENCED' })
  document.fence = token
}

/** Requests that go through a relay, or around a broken path, may lose their order. */
function keepsOrder(world: World, { run, atMs, settledMs }: Call<unknown>): boolean {
  const hasKill = stopsIn(world, atMs - KNOWN_MS, settledMs).some(({ isKilled }) => isKilled)
  return run.role !== 'worker' && !hasKill && isConnected(world, atMs - KNOWN_MS, settledMs)
}

/** Whether nothing excuses a failure. Joins and leaves do not. */
function isDue(world: World, call: Call<unknown>): boolean {
  const { run, atMs, settledMs } = call
  const hasServer = world.runs.some(
    (one) => one.role === 'service' && one.readyMs + KNOWN_MS <= atMs && one.stopMs > settledMs,
  )
  return (
    hasServer &&
    run.readyMs <= atMs &&
    run.stopMs > settledMs &&
    !stopsIn(world, atMs - KNOWN_MS, settledMs).some(({ isKilled }) => isKilled) &&
    !mayLackOwner(world, atMs, settledMs)
  )
}
