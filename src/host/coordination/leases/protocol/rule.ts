// The rule of the vote, without clock or I/O: which members vote, what wins, what renews, and when a change of
// members is over. docs/internals/locks.md has the argument, and `npm run verify votes` enumerates these functions.
//
// The panel of a key is its five nearest members. A member keeps each earlier panel until the keys have been handed
// over, and reports all its panels with its vote. Invariant: a run wins only with a majority of every reported panel.
// So two runs share a voter also if their views differ, and a voter accepts one run at a time.

/** A run asks so many members first, and so many keep its key. */
export const NEAREST = 3
export const PANEL_SIZE = 2 * NEAREST - 1
/** Stands for all members: they keep the keys that have a quorum. */
export const ALL = Number.MAX_SAFE_INTEGER
/** A run looks for earlier voters among so many nearest members. */
export const HORIZON = 32
/** Replaces a member of a panel whose process is gone, and its votes with it. */
export const GONE = ''

/** The nearest to the key comes first. */
export type Panel = readonly string[]

/** A restart counts as `lost`. After `left`, the member has handed its keys to this node. */
export interface MemberStep {
  readonly name: string
  readonly kind: 'joined' | 'left' | 'lost'
}

/** One member's knowledge of the voters of a key. */
export interface View {
  /** The present panel, then the earlier ones. Undefined for a release before 0.6. */
  readonly panels: readonly Panel[] | undefined
  /** The member lacks the earlier panels, and the votes of an earlier process with its name. */
  readonly isNew: boolean
  /** During a change, the process that it has last met under each name of its present panel. */
  readonly processes?: readonly string[] | undefined
}

/** The state of one round, at the caller. */
export interface Tally {
  /** The caller's view, and that of each member that has answered. */
  readonly viewByName: ReadonlyMap<string, View>
  readonly agreed: ReadonlySet<string>
  /** Members that gave no vote in time, or cannot be reached. */
  readonly silent: ReadonlySet<string>
  /** The `HORIZON` nearest members. */
  readonly horizon: () => readonly string[]
  /** Whether the caller knows that a member has failed or left. */
  readonly isGone: (name: string) => boolean
  /** Whether the path to a member has been broken for long enough to break a tie. */
  readonly isCutOff: (name: string) => boolean
  /** Whether a member has answered so recently that it cannot break a tie before the renewed lease ends. */
  readonly isInContact: (name: string) => boolean
}

/** Whether the votes in one panel are enough. */
export type Goal = (panel: Panel, tally: Tally) => boolean

// ---- who votes ------------------------------------------------------------------------------

/**
 * The panels of a key now and before each step. `ranked` has the members of all those times, the nearest first.
 * If a, b and c ran, d joined and then b was lost, they are [a c d], [a GONE c d] and [a GONE c].
 */
export function panelsOf(
  ranked: readonly string[],
  present: ReadonlySet<string>,
  steps: readonly MemberStep[],
): readonly Panel[] {
  const stateByName = new Map(ranked.map((name) => [name, present.has(name) ? 'in' : 'joined']))
  const panels = new Map<string, Panel>()
  const addPanel = () => {
    const names = ranked.filter((name) => stateByName.get(name) !== 'joined').slice(0, PANEL_SIZE)
    // Two of the other three meet every three of four, and a member that left has handed over its part of a tie.
    // So after d has left [a b c d], the panel is [a b c]. As [a b c GONE] it would need all three, and wait for a late one.
    const spare = names.length === 4 && names.find((name) => stateByName.get(name) === 'left')
    const panel = names
      .filter((name) => name !== spare)
      .map((name) => (stateByName.get(name) === 'in' ? name : GONE))
    panels.set(JSON.stringify(panel), panel)
  }
  addPanel()
  for (const { name, kind } of steps.filter((step) => stateByName.has(step.name)).reverse()) {
    stateByName.set(name, kind)
    addPanel()
  }
  return [...panels.values()]
}

/**
 * The further members to ask, the nearest first. `tally.agreed` includes the members whose answers are expected.
 * Undefined if their votes could not reach the goal, so a round among silent members does not widen.
 */
export function nextVoters(
  goal: Goal,
  tally: Tally,
  wasAsked: (name: string) => boolean,
): readonly string[] | undefined {
  const agreed = new Set(tally.agreed)
  const hoped = { ...tally, agreed }
  const isOpen = (name: string) => remains(name, tally) && !wasAsked(name)
  for (const panel of reportedPanels(tally)) {
    for (const name of panel) if (isOpen(name) && !goal(panel, hoped)) agreed.add(name)
    // The answer of a settled member may still make the votes of newcomers count.
    if (!goal(panel, hoped) && (knowsPast(tally) || agreed.size < NEAREST)) return undefined
  }
  if (!knowsPast(tally) && [...agreed].every((name) => tally.viewByName.has(name)))
    return tally.horizon().filter(isOpen).slice(0, agreed.size)
  return [...agreed].slice(tally.agreed.size)
}

// ---- what wins, and what renews -------------------------------------------------------------

export function isReached(goal: Goal, tally: Tally): boolean {
  if (tally.agreed.size === 0 || !knowsPast(tally)) return false
  return reportedPanels(tally).every((panel) => goal(panel, tally))
}

/** A run takes a key with more than half of a panel, with all that remain of it, or by breaking a tie. */
export const takes: Goal = (panel, tally) => {
  const { missing, votes } = countIn(panel, tally)
  if (missing.length === 0 || 2 * votes.length > panel.length) return true
  return breaksTie(votes, panel, tally) && missing.every(tally.isCutOff)
}

/** A run keeps its key if the other members of a panel are too few to give it to a rival. */
export const renews: Goal = (panel, tally) => {
  const { missing, votes } = countIn(panel, tally)
  if (missing.length === 0) return true
  if (votes.length === 0) return false
  if (2 * missing.length < panel.length || breaksTie(votes, panel, tally)) return true
  return panel.length === 2 && missing.every(tally.isInContact)
}

function countIn(panel: Panel, tally: Tally) {
  return {
    missing: panel.filter((name) => !tally.agreed.has(name) && remains(name, tally)),
    votes: panel.filter((name) => tally.agreed.has(name) && remembers(name, panel, tally)),
  }
}

/** The half with the first name goes on, so one side gets all keys. During a change, members may see other halves. */
function breaksTie(votes: readonly string[], panel: Panel, tally: Tally): boolean {
  if (2 * votes.length !== panel.length || reportedPanels(tally).length > 1) return false
  return votes.some((vote) => panel.every((name) => vote <= name))
}

function reportedPanels({ viewByName }: Tally): readonly Panel[] {
  const panels: Panel[] = []
  for (const view of viewByName.values())
    for (const panel of view.panels ?? [])
      if (!panels.some((one) => isSame(one, panel))) panels.push(panel)
  return panels
}

function isSame(one: Panel, other: Panel): boolean {
  return one.length === other.length && one.every((name, at) => name === other[at])
}

function remains(name: string, { isGone }: Tally): boolean {
  return name !== GONE && !isGone(name)
}

// ---- when a newcomer may vote ---------------------------------------------------------------

const isSettled = ({ panels, isNew }: View) => panels !== undefined && !isNew

/** Newcomers cannot name the earlier panels. A run therefore needs one settled member, or else all members. */
function knowsPast({ agreed, horizon, silent, viewByName }: Tally): boolean {
  const views = [...viewByName.values()]
  if (views.some(isSettled)) return true
  // A voter of an earlier release awaits its keys instead, and its own runs pass over silent members too.
  const passesSilent = views.some(({ panels }) => panels === undefined)
  return horizon().every((name) => agreed.has(name) || (passesSilent && silent.has(name)))
}

/**
 * A new process may have replaced a voter unnoticed. It counts in a panel that a settled member has seen it enter.
 * If a reports [a b c] and before that [a b], the new c counts in [a b c]. If a reports only [a b c], it may mean an
 * earlier c, whose claims are lost. Then a and c are no majority, and the run needs b too.
 */
function remembers(name: string, panel: Panel, { viewByName }: Tally): boolean {
  const own = viewByName.get(name)
  if (own?.isNew !== true) return true
  const processIn = ({ panels, processes }: View) => processes?.[panels?.[0]?.indexOf(name) ?? -1]
  return [...viewByName.values()].filter(isSettled).some((view) => {
    const { panels = [] } = view
    const at = panels.findIndex((one) => isSame(one, panel))
    const hasEntered = at >= 0 && panels.slice(at).some((one) => !one.includes(name))
    return hasEntered && (!processIn(view) || processIn(view) === processIn(own))
  })
}

// ---- when a change is over ------------------------------------------------------------------

/** How far a member is with its hand-over. */
export interface Progress {
  /** The process of each member in its view; empty if it does not reach that member. */
  readonly processByName: ReadonlyMap<string, string>
  /** `placed`: it has sent its keys to their voters. `settled`: it knows that all members have. */
  readonly stage: 'moving' | 'placed' | 'settled'
}

/** Whether a member may drop its earlier panels: all have placed their keys among the same processes. */
export function maySettle(
  selfName: string,
  own: Progress,
  progressOf: (name: string) => Progress | undefined,
): boolean {
  const stages = [...own.processByName.keys()]
    .filter((name) => name !== selfName)
    .map((name) => stageOf(selfName, own, progressOf(name)))
  return own.stage !== 'moving' && (stages.includes('settled') || !stages.includes('moving'))
}

/** Another member's progress counts only if it is about the same processes. */
export function stageOf(selfName: string, own: Progress, other?: Progress): Progress['stage'] {
  return other?.processByName.get(selfName) && isSameView(own, other) ? other.stage : 'moving'
}

function isSameView({ processByName: own }: Progress, { processByName: other }: Progress): boolean {
  const agrees = ([name, id]: readonly [string, string]) =>
    other.has(name) && (id === '' || other.get(name) === '' || other.get(name) === id)
  return own.size === other.size && [...own].every(agrees)
}
