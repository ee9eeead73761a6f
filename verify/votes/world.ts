// The model: one key, members in the order of their distance to it, and changes whose hand-over is under way.
// The caller and its voters each know any subset of the changes. A set of members is a string of their names.

import {
  type MemberStep,
  panelsOf,
  type Tally,
  type View,
} from '../../src/host/coordination/leases/protocol/rule.ts'

export interface Change {
  readonly name: string
  readonly kind: 'joins' | 'leaves' | 'crashes' | 'restarts'
}

export interface World {
  /** All names, the nearest to the key first. */
  readonly ranked: string
  /** The members when the last hand-over ended. */
  readonly settled: string
  readonly changes: readonly Change[]
}

export interface Knowledge {
  readonly ofCaller: readonly Change[]
  readonly ofVoters: readonly Change[]
  readonly isCallerNew: boolean
  /** A member has settled, so all have exchanged the ids of their processes. */
  readonly haveMet: boolean
}

export const CALLER = 'caller'

export const only = (set: string, keeps: (name: string) => boolean) =>
  [...set].filter(keeps).join('')
export const shared = (one: string, other: string) => only(one, (name) => other.includes(name))

/** Each subset comes after all of its own subsets. */
export function subsetsOf<T>(items: Iterable<T>): readonly (readonly T[])[] {
  const subsets: T[][] = [[]]
  for (const item of items) subsets.push(...subsets.map((subset) => [...subset, item]))
  return subsets
}

export function membersOf({ ranked, settled }: World, known: readonly Change[]): string {
  return only(ranked, (name) => {
    const kind = known.findLast((change) => change.name === name)?.kind
    return kind === undefined ? settled.includes(name) : kind === 'joins' || kind === 'restarts'
  })
}

/** Newcomers fill the whole panel, so only a member beyond it knows the past. */
export const CROWDED: World = {
  ranked: 'abcdef',
  settled: 'f',
  changes: [...'abcde'].map((name) => ({ name, kind: 'joins' })),
}

/** All worlds that use each name, with up to so many changes. */
export function* worldsOf(ranked: string, changesMax: number): Generator<World> {
  function* extend(world: World, absent: string): Generator<World> {
    if (world.changes.length + absent.length > changesMax) return
    if (absent === '') yield world
    const next = (change: Change) => ({ ...world, changes: [...world.changes, change] })
    for (const name of absent)
      yield* extend(next({ name, kind: 'joins' }), absent.replace(name, ''))
    const members = membersOf(world, world.changes)
    for (const name of members.length > 1 ? members : '')
      for (const kind of ['leaves', 'crashes', 'restarts'] as const)
        yield* extend(next({ name, kind }), absent)
  }
  for (const names of subsetsOf(ranked).slice(1)) {
    const absent = only(ranked, (name) => !names.includes(name))
    const start = { ranked, settled: names.join(''), changes: [] }
    yield* extend(start, absent)
    // Larger scale-ups come in one order.
    if (absent.length > changesMax && absent.length <= 4)
      yield { ...start, changes: [...absent].map((name) => ({ name, kind: 'joins' })) }
  }
}

/** All members know the first `common` changes. Voters that knew more than each other would only report more panels. */
export function* knowledgeIn({ changes }: World, common = 0): Generator<Knowledge> {
  const subsets = subsetsOf(changes.slice(common)).map((rest) => [
    ...changes.slice(0, common),
    ...rest,
  ])
  for (const ofCaller of subsets)
    for (const ofVoters of subsets)
      for (const isCallerNew of [false, true])
        yield { ofCaller, ofVoters, isCallerNew, haveMet: common > 0 }
}

function viewOf(world: World, known: readonly Change[], isNew: boolean, haveMet = true): View {
  const steps = known.flatMap(({ name, kind }, at): MemberStep[] => {
    // A member that hands its keys over also shows whether it has restarted.
    const hasLeft =
      kind === 'leaves' && world.changes.every((one) => one.name !== name || known.includes(one))
    if (membersOf(world, known.slice(0, at)).includes(name))
      return [{ name, kind: hasLeft ? 'left' : 'lost' }]
    return kind === 'joins' || kind === 'restarts' ? [{ name, kind: 'joined' }] : []
  })
  const panels = panelsOf([...world.ranked], new Set(membersOf(world, known)), isNew ? [] : steps)
  const processOf = (name: string) =>
    String(
      world.changes.findLastIndex((one) => one.name === name && (isNew || known.includes(one))),
    )
  return { isNew, panels, processes: haveMet ? panels[0]?.map(processOf) : undefined }
}

/** Returns a function that makes the tally in which these members agree. All others are late, or cut off. */
export function talliesOf(world: World, { ofCaller, ofVoters, isCallerNew, haveMet }: Knowledge) {
  const members = [...membersOf(world, ofCaller)]
  const [ofNew, ofOld] = [viewOf(world, ofCaller, true), viewOf(world, ofVoters, false, haveMet)]
  const own = isCallerNew ? ofNew : viewOf(world, ofCaller, false, haveMet)
  const isNew = (name: string) => world.changes.some((change) => change.name === name)
  const gone = ofCaller.map(({ name }) => name).filter((name) => !members.includes(name))
  return (agreed: Iterable<string>, isCutOff = true, isInContact = false): Tally => {
    const viewByName = new Map([[CALLER, own]])
    for (const name of agreed) viewByName.set(name, isNew(name) ? ofNew : ofOld)
    return {
      viewByName,
      agreed: new Set(agreed),
      silent: new Set(),
      horizon: () => members,
      isGone: (name) => gone.includes(name),
      isCutOff: () => isCutOff,
      isInContact: () => isInContact,
    }
  }
}

export function textOf({ ranked, settled, changes }: World): string {
  return [
    `of ${ranked}, ${settled} run`,
    ...changes.map(({ name, kind }) => `${name} ${kind}`),
  ].join(', ')
}
