// Leads the keyed requests of this node to the member that serves their key, in the order of their calls.
//
// The open requests for one shard form a lane, and all go to one member, whatever this node learns meanwhile. Only that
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
import { type Move, type Note, shardIdOf, writeNote } from './routes.ts'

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
  readonly #laneById = new Map<string, Lane>()
  #lastNumber = 0

  constructor(parts: LanesParts) {
    this.#parts = parts
  }

  /** The requests that are at no member now. */
  waiting(): readonly OpenRequest[] {
    const all = [...this.#laneById.values()].flatMap(({ requests }) => [...requests])
    return all.filter(({ attempt }) => attempt === undefined)
  }

  add(request: OpenRequest, key: ShardKey): void {
    const shardId = shardIdOf(groupOfHash(key.low), key.tags, request.name)
    const id = key.origin === undefined ? shardId : `${JSON.stringify(key.origin)} ${shardId}`
    const known = this.#laneById.get(id)
    const lane = known ?? laneOf(id, request.name, key)
    request.lane = lane
    lane.requests.add(request)
    if (lane.state === 'open') this.#send(lane, request, lane.note)
    if (known !== undefined) return
    this.#laneById.set(id, lane)
    this.#open(lane)
  }

  delete(request: OpenRequest): void {
    const { lane } = request
    if (lane === undefined) return
    request.lane = undefined
    lane.requests.delete(request)
    if (lane.requests.size === 0) {
      lane.alarm?.clear()
      this.#laneById.delete(lane.id)
    } else if (lane.state === 'stopped') this.#countBack(lane, request)
    else if (request.attempt?.state === 'over') {
      lane.search = undefined
      lane.pauses = 0
    }
  }

  /** A request has not run at this member. Without `move`, it did not arrive. */
  takeBack(lane: Lane, request: OpenRequest, from: string, move?: Move): void {
    if (lane.state !== 'stopped') {
      const all = [...lane.requests]
      lane.state = 'stopped'
      lane.awaited = new Set(all.slice(all.indexOf(request)).filter(({ attempt }) => attempt))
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
    if (lane.requests.size === 0) return
    const step = this.#nextStep(lane)
    if (step === 'pause') return this.#pause(lane)
    if (step === 'nobody') return this.#giveUp(lane)
    const { tags, origin } = lane.key
    const { to, detour } = step
    this.#lastNumber = (this.#lastNumber + 1) >>> 0
    lane.state = 'sending'
    lane.to = to
    lane.number = this.#lastNumber
    lane.note = (tags ?? origin ?? detour) ? writeNote({ tags, origin, detour }) : ''
    lane.isRelayed = detour === 'relay'
    const note = lane.search
      ? writeNote({ tags, origin, detour, ...findingsOf(lane.search) })
      : lane.note
    for (const request of lane.requests) {
      if (request.attempt === undefined) this.#send(lane, request, note)
      if (lane.state !== 'sending') return
    }
    lane.state = 'open'
  }

  #send(lane: Lane, request: OpenRequest, note: string): void {
    const { low, high } = request.key ?? lane.key
    this.#parts.send(request, lane.to, { lane: lane.number, low, high, note })
  }

  #nextStep({ name, key, search }: Lane): Step | 'pause' | 'nobody' {
    const { providers, selfName } = this.#parts
    const { tags, origin } = key
    const group = groupOfHash(key.low)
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
    for (const request of [...lane.requests]) {
      this.delete(request)
      if (request.attempt === undefined) this.#parts.onUnrouted(request)
    }
  }
}

function laneOf(id: string, name: string, key: ShardKey): Lane {
  return {
    id,
    name,
    key,
    requests: new Set(),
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
