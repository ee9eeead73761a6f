// Leads the keyed requests of this node to the member that serves their key, in the order of their calls.
//
// The open requests for one handler and shard form a lane, and all go to one member, whatever this node learns meanwhile. Only that
// member, or a failed delivery, moves the lane. A member that turns one request away does so with all later ones of
// the lane (keyed-calls.ts). So the lane stops, awaits those, and sends them all to the next member under a new number.
// Invariant: no request overtakes an earlier one that may still come back.
//
// If this node cannot reach the owner, the next member stands in. If the owner has the lease, another member relays.

import { backOffMs } from '../../../core/base/back-off.ts'
import type { Clock } from '../../base/clock.ts'
import { groupOfHash } from '../../base/key-groups.ts'
import type { Route } from '../messages/envelope.ts'
import type { Lane, OpenRequest, Search, ShardKey } from './open-request.ts'
import type { Providers } from './providers.ts'
import { type Move, type Note, writeNote } from './routes.ts'
import { ShardTable, scopeOf } from './shard-table.ts'

/** Members whose views differ can send a lane in a circle. After so many moves, it pauses and searches anew. */
const MOVES_MAX = 6
const PAUSE_MS_MIN = 4
const PAUSE_MS_MAX = 500

export interface LanesParts {
  readonly clock: Clock
  readonly selfName: string
  readonly providers: Providers
  readonly send: (request: OpenRequest, to: string, route: Route) => void
  /** Takes a request for which no reachable member has a handler. */
  readonly onUnrouted: (request: OpenRequest) => void
}

interface Step {
  readonly to: string
  readonly detour?: Note['detour']
}

export class Lanes {
  readonly #parts: LanesParts
  readonly #lanes = new ShardTable<Lane>()
  #lastNumber = 0

  constructor(parts: LanesParts) {
    this.#parts = parts
  }

  /** The requests that are at no member now. */
  waiting(): readonly OpenRequest[] {
    const all = this.#lanes.values().flatMap(({ first }) => listFrom(first))
    return all.filter(({ attempt }) => attempt === undefined)
  }

  add(request: OpenRequest, key: ShardKey): void {
    const scope = scopeOf(request.name, key.tags, key.origin)
    const group = groupOfHash(key.low)
    const known = this.#lanes.get(scope, group)
    const lane = known ?? laneOf(scope, group, request.name, key)
    append(lane, request)
    if (lane.state === 'open') this.#send(lane, request, lane.note)
    if (known !== undefined) return
    this.#lanes.set(scope, group, lane)
    this.#open(lane)
  }

  delete(request: OpenRequest): void {
    const { lane } = request
    if (lane === undefined) return
    remove(lane, request)
    if (lane.first === undefined) {
      lane.alarm?.clear()
      this.#lanes.set(lane.scope, lane.group, undefined)
    } else if (lane.state === 'stopped') this.#countBack(lane, request)
    else if (request.attempt?.state === 'over') {
      lane.search = undefined
      lane.pauses = 0
    }
  }

  /** A request has not run at this member. Without `move`, it did not arrive. */
  takeBack(lane: Lane, request: OpenRequest, from: string, move?: Move): void {
    if (lane.state !== 'stopped') {
      lane.state = 'stopped'
      lane.awaited = new Set(listFrom(request).filter(({ attempt }) => attempt))
      if (from === lane.to) noteMove(lane, move)
    }
    this.#countBack(lane, request)
  }

  #countBack(lane: Lane, request: OpenRequest): void {
    lane.awaited?.delete(request)
    if (lane.awaited?.size !== 0) return
    lane.awaited = undefined
    // This node may have turned the request away itself, while the lane was sending.
    void Promise.resolve().then(() => this.#open(lane))
  }

  #open(lane: Lane): void {
    if (lane.first === undefined) return
    const step = this.#nextStep(lane)
    if (step === 'pause') return this.#pause(lane)
    if (step === 'nobody') return this.#giveUp(lane)
    const { tags, origin } = lane.key
    const { to, detour } = step
    this.#lastNumber = (this.#lastNumber + 1) >>> 0
    lane.to = to
    lane.number = this.#lastNumber
    lane.note = (tags ?? origin ?? detour) ? writeNote({ tags, origin, detour }) : ''
    lane.isRelayed = detour === 'relay'
    const note = lane.search
      ? writeNote({ tags, origin, detour, ...findingsOf(lane.search) })
      : lane.note
    this.#sendAll(lane, note)
  }

  /** A handler of this node runs during the send, and may add requests or end them. */
  #sendAll(lane: Lane, note: string): void {
    lane.state = 'sending'
    for (let request = lane.first; request !== undefined;) {
      if (request.attempt === undefined) this.#send(lane, request, note)
      if (lane.state !== 'sending') return
      request = request.lane === lane ? request.later : lane.first
    }
    lane.state = 'open'
  }

  #send(lane: Lane, request: OpenRequest, note: string): void {
    const { low, high } = request.key ?? lane.key
    this.#parts.send(request, lane.to, { lane: lane.number, low, high, note })
  }

  #nextStep({ name, group, key, search }: Lane): Step | 'pause' | 'nobody' {
    const { providers, selfName } = this.#parts
    const { tags, origin } = key
    const usual = search === undefined ? providers.reachedOwner(name, tags, group) : undefined
    if (usual !== undefined) return { to: usual }
    if (search !== undefined && search.moves > MOVES_MAX) return 'pause'
    const offers = (member: string) => search?.declined.has(member) !== true
    const isUntried = (member: string) => search?.unreached.has(member) !== true
    const reaches = (member: string) => isUntried(member) && providers.reaches(member)
    const named = search?.last?.to
    const owner = named ?? providers.owner(name, tags, group, search && offers)
    if (owner !== undefined && reaches(owner)) return { to: owner }
    if (named !== undefined || (owner !== undefined && providers.areWorkers(owner))) {
      const relay = origin === undefined ? providers.anyOther(group, reaches) : undefined
      return relay === undefined ? 'pause' : { to: relay, detour: 'relay' }
    }
    const next = providers.owner(name, tags, group, (member) => offers(member) && reaches(member))
    if (next !== undefined) return { to: next, detour: 'stand-in' }
    if (providers.isLastResort(name, tags)) return { to: selfName, detour: 'stand-in' }
    return owner !== undefined && isUntried(owner) ? { to: owner } : 'nobody'
  }

  #pause(lane: Lane): void {
    const { clock } = this.#parts
    lane.search = undefined
    lane.alarm ??= clock.alarm(() => this.#open(lane))
    lane.alarm.set(clock.now() + backOffMs(lane.pauses++, PAUSE_MS_MIN, PAUSE_MS_MAX))
  }

  /** Requests that still run at an earlier member need no lane any more. */
  #giveUp(lane: Lane): void {
    for (const request of listFrom(lane.first)) {
      this.delete(request)
      if (request.attempt === undefined) this.#parts.onUnrouted(request)
    }
  }
}

function append(lane: Lane, request: OpenRequest): void {
  request.lane = lane
  request.earlier = lane.last
  if (lane.last === undefined) lane.first = request
  else lane.last.later = request
  lane.last = request
}

function remove(lane: Lane, request: OpenRequest): void {
  const { earlier, later } = request
  if (earlier === undefined) lane.first = later
  else earlier.later = later
  if (later === undefined) lane.last = earlier
  else later.earlier = earlier
  request.lane = request.earlier = request.later = undefined
}

function listFrom(first: OpenRequest | undefined): readonly OpenRequest[] {
  const list: OpenRequest[] = []
  for (let request = first; request !== undefined; request = request.later) list.push(request)
  return list
}

function laneOf(scope: string, group: number, name: string, key: ShardKey): Lane {
  return {
    scope,
    group,
    name,
    key,
    first: undefined,
    last: undefined,
    state: 'stopped',
    to: '',
    number: 0,
    note: '',
    isRelayed: false,
    awaited: undefined,
    search: undefined,
    pauses: 0,
    alarm: undefined,
  }
}

function noteMove(lane: Lane, move: Move | undefined): void {
  lane.search ??= { declined: new Set(), unreached: new Set(), moves: 0 }
  const { search, to } = lane
  if (move === undefined || lane.isRelayed) return void search.unreached.add(to)
  search.last = { by: to, ...move }
  // Any number of members may lack the handler, and each of them declines once.
  if (move.why !== 'declined' || search.declined.has(to)) search.moves++
  if (move.why === 'declined') search.declined.add(to)
}

function findingsOf({ declined, last }: Search): Note {
  return {
    passed: last?.why === 'ranked' ? [...declined, last.by] : [...declined],
    wantedBy: last?.why === 'held' ? last.by : undefined,
  }
}
