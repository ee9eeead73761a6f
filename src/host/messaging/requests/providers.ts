// Chooses among the members that have a handler. Prefers those that answer, and sends nothing. The
// member table may name a member too many; that one refuses the request, which then asks here again.

import { BoundedMap } from '../../../core/base/bounded-map.ts'
import type { MemberView, Millis } from '../../../core/index.ts'
import type { RequestTarget } from '../../api/messages-api.ts'
import type { Clock } from '../../base/clock.ts'
import { placeOf } from '../../base/key-groups.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import { isInternal, OWN_PREFIX } from '../../base/reserved-names.ts'
import { passes } from '../../members/snapshots.ts'
import type { Paths } from '../../network/links/paths.ts'
import { AnswerTimes } from './answer-times.ts'
import { mayContain } from './name-filter.ts'
import { scopeOf } from './shard-table.ts'

/** Pairs of a name and tags whose members are remembered. Beyond that, the oldest goes. */
const GROUPS_MAX = 256
const NONE: ReadonlySet<string> = new Set()

type Test = (member: string) => boolean

export interface ProvidersParts {
  readonly selfName: string
  readonly clock: Clock
  readonly paths: Pick<Paths, 'isLate' | 'lateAfterMs'>
  readonly members: () => readonly MemberView[]
  readonly memberView: (name: string) => MemberView | undefined
  readonly hasHandler: (name: string) => boolean
  readonly isOffering: () => boolean
  /** The members to which no connection works. They are asked only if no other is left. */
  readonly avoided: (hasKey: boolean) => readonly string[]
  /** Callers begin their rounds at different members. */
  readonly firstCursor: number
}

export interface Choice {
  readonly member: string
  /** Whether a further member is left to ask after this one. */
  readonly hasNext: boolean
  /** Takes the time of the answer, if any member may give it. */
  readonly times?: AnswerTimes | undefined
}

interface Group {
  readonly revision: number
  readonly rendezvous: Rendezvous
  /** Filled as requests need it. */
  readonly ownerByGroup: (string | undefined)[]
  readonly views: readonly MemberView[]
  /** Also has the members that have just failed in silence. Made at the first timeout. */
  withSilent: Rendezvous | undefined
  /** The names of the views, except other workers on a worker, since they cannot reach each other. */
  readonly reachable: ReadonlySet<string>
  /** Where the round robin over `views` continues. */
  cursor: number
  readonly times: AnswerTimes
}

/** What requests need to know of the leases of shard keys. */
export interface KeyLeases {
  /** Why none can be granted now, with the next step. */
  readonly problem: () => string | undefined
  /** The longest time for which a silent owner keeps its keys, if it has the options of this node. */
  readonly leaseMs: () => Millis
}

export class Providers {
  leases: KeyLeases = { problem: () => undefined, leaseMs: () => 0 }
  /** Set once the application has asked for owners among them. */
  onChange: ((member: string) => void) | undefined
  readonly #parts: ProvidersParts
  readonly #groupByKey = new BoundedMap<string, Group>(GROUPS_MAX)
  #revision = 0
  #groupsMade = 0

  constructor(parts: ProvidersParts) {
    this.#parts = parts
  }

  /** A member or a handler of this node has changed. */
  changed(member: string): void {
    this.#revision++
    this.onChange?.(member)
  }

  /** The answer times of a process say nothing about its successor. */
  sessionEnded(member: string): void {
    for (const { times } of this.#groupByKey.values()) times.forget(member)
  }

  rendezvous(name: string, tags: RequestTarget['tags']): Rendezvous {
    return this.#groupOf(name, tags).rendezvous
  }

  /** The owner of a group of keys, among the members that have the handler and count. */
  owner(
    name: string,
    tags: RequestTarget['tags'],
    group: number,
    counts?: Test,
  ): string | undefined {
    return this.rendezvous(name, tags).first(placeOf(group), counts)
  }

  /** The owner, if a request can go straight to it. All keyed requests pass here, so it is computed once for each change. */
  reachedOwner(name: string, tags: RequestTarget['tags'], group: number): string | undefined {
    const { ownerByGroup, reachable, rendezvous } = this.#groupOf(name, tags)
    ownerByGroup[group] ??= rendezvous.first(placeOf(group))
    const owner = ownerByGroup[group]
    return owner !== undefined && reachable.has(owner) && !this.isAvoided(owner) ? owner : undefined
  }

  /** The member that owned a group of keys until it fell silent, if its lease may still last. */
  silentOwner(name: string, tags: RequestTarget['tags'], group: number): string | undefined {
    const { clock, members, memberView, selfName } = this.#parts
    const mayHold = ({ hasCrashed, sinceMs, status }: MemberView) =>
      status === 'dead' && !hasCrashed && clock.now() < sinceMs + this.leases.leaseMs()
    const known = this.#groupOf(name, tags)
    if (known.withSilent === undefined) {
      const silent = members().filter((view) => mayHold(view) && passes(view, { tags: tags ?? {} }))
      const views = [...known.views, ...silent.filter(testFor(name))]
      known.withSilent = new Rendezvous(views.map((view) => view.name))
    }
    const owner = memberView(known.withSilent.first(placeOf(group)) ?? '')
    if (owner === undefined || owner.name === selfName) return undefined
    const isSilent =
      owner.status === 'alive' ? this.isAvoided(owner.name) : owner.status === 'suspect'
    return isSilent || mayHold(owner) ? owner.name : undefined
  }

  /** One of the other members, with or without handlers. */
  anyOther(group: number, counts: Test): string | undefined {
    return this.owner(OWN_PREFIX, undefined, group, counts)
  }

  /** Whether this node is among the members with the handler. */
  isOffered(name: string, tags: RequestTarget['tags']): boolean {
    return this.#groupOf(name, tags).reachable.has(this.#parts.selfName)
  }

  isLastResort(name: string, tags: RequestTarget['tags']): boolean {
    return this.#lastResort(name, tags, NONE) !== undefined
  }

  /** Whether no connection to a member has worked for so long that its keys should move. */
  isAvoided(member: string): boolean {
    return this.#parts.avoided(true).includes(member)
  }

  /** Whether a keyed request can go straight to a member. */
  reaches(member: string): boolean {
    const { memberView, selfName } = this.#parts
    if (member === selfName) return true
    const view = memberView(member)
    if (view?.status !== 'alive' && view?.status !== 'suspect') return false
    return !(view.isLeaf && this.areWorkers(member)) && !this.isAvoided(member)
  }

  /** Whether this node and another member only dial out, and so cannot reach each other. */
  areWorkers(member: string): boolean {
    const { memberView, selfName } = this.#parts
    return [member, selfName].every((name) => memberView(name)?.isLeaf === true)
  }

  /** The next member to ask for a request without a key; undefined if there is none besides those that were tried. */
  choose(
    name: string,
    { tags }: RequestTarget,
    tried: Iterable<string> = NONE,
    deadlineMs?: Millis,
  ): Choice | undefined {
    const group = this.#groupOf(name, tags)
    const avoided = this.#parts.avoided(false)
    const { clock, paths } = this.#parts
    const isPrompt = (member: string) =>
      !paths.isLate(member) &&
      !group.times.isSlow(
        member,
        group.reachable,
        paths.lateAfterMs(member),
        clock.now(),
        deadlineMs,
      )
    const skipped = avoided.length === 0 ? tried : [...tried, ...avoided]
    const choice = chooseIn(group, skipped, isPrompt)
    if (choice !== undefined) return choice
    const member = this.#lastResort(name, tags, tried) ?? chooseIn(group, tried, isPrompt)?.member
    return member === undefined ? undefined : { member, hasNext: false }
  }

  /** A node that leaves offers no handler, but its own work may need one that no other member has. */
  #lastResort(
    name: string,
    tags: RequestTarget['tags'] = {},
    tried: Iterable<string>,
  ): string | undefined {
    const { hasHandler, memberView, selfName } = this.#parts
    if (!hasHandler(name) || [...tried].includes(selfName)) return undefined
    const view = memberView(selfName)
    return view !== undefined && passes(view, { tags }) ? selfName : undefined
  }

  #groupOf(name: string, tags: RequestTarget['tags']): Group {
    const key = scopeOf(name, tags)
    const known = this.#groupByKey.get(key)
    if (known?.revision === this.#revision) return known
    const group = this.#gather(
      name,
      tags,
      known?.cursor ?? this.#parts.firstCursor + this.#groupsMade++,
      known?.times ?? new AnswerTimes(),
    )
    this.#groupByKey.set(key, group)
    return group
  }

  #gather(
    name: string,
    tags: RequestTarget['tags'] = {},
    cursor: number,
    times: AnswerTimes,
  ): Group {
    const { hasHandler, isOffering, members, selfName } = this.#parts
    const all = members()
    const mayOffer = testFor(name)
    const views = all
      .filter((view) =>
        view.name === selfName ? isOffering() && hasHandler(name) : mayOffer(view),
      )
      .filter((view) => passes(view, { status: ['alive', 'suspect'], tags }))
      .sort((one, other) => (one.name < other.name ? -1 : 1))
    const isLeaf = all.some((view) => view.name === selfName && view.isLeaf)
    const reachable = views.filter((view) => !isLeaf || !view.isLeaf || view.name === selfName)
    return {
      views,
      cursor,
      times,
      revision: this.#revision,
      ownerByGroup: [],
      withSilent: undefined,
      rendezvous: new Rendezvous(views.map((view) => view.name)),
      reachable: new Set(reachable.map((view) => view.name)),
    }
  }
}

/** Most members have the same filter, so the test reads each filter once. */
function testFor(name: string): (view: MemberView) => boolean {
  const verdictByFilter = new Map<string, boolean>()
  return (view) => {
    const { offers } = view
    if (offers === undefined || isInternal(name)) return view.hearsay
    if (!verdictByFilter.has(offers)) verdictByFilter.set(offers, mayContain(offers, name))
    return verdictByFilter.get(offers) === true
  }
}

function chooseIn(
  group: Group,
  skipped: Iterable<string>,
  isPrompt: (member: string) => boolean,
): Choice | undefined {
  const { reachable, times } = group
  const closed = skipped === NONE ? NONE : new Set([...skipped].filter((one) => reachable.has(one)))
  const openCount = reachable.size - closed.size
  const isOpen = (member: string) => reachable.has(member) && !closed.has(member)
  const member =
    nextRoundRobin(group, 'alive', (one) => isOpen(one) && isPrompt(one)) ??
    nextRoundRobin(group, 'alive', isOpen) ??
    nextRoundRobin(group, 'suspect', isOpen)
  return member === undefined ? undefined : { member, hasNext: openCount > 1, times }
}

function nextRoundRobin(
  group: Group,
  status: MemberView['status'],
  isOpen: (member: string) => boolean,
): string | undefined {
  for (let left = group.views.length; left > 0; left--) {
    const view = group.views[group.cursor++ % group.views.length]
    if (view?.status === status && isOpen(view.name)) return view.name
  }
  return undefined
}
