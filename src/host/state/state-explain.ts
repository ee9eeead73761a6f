// Explains the value of a shared key in words: the part that each node has written, and the members
// that its clean-up waits for.

import type {
  Hidden,
  LatticeKind,
  Millis,
  SlotValue,
  SlotView,
  StateReads,
} from '../../core/index.ts'
import type { SharedKind, StateExplanation } from '../api/shared-api.ts'
import { checkMapName, checkText, checkWord } from '../base/arguments.ts'
import { spanText } from '../base/span-text.ts'

/** What the core calls each kind. */
export const LATTICES: Readonly<Record<SharedKind, LatticeKind>> = {
  map: 'register',
  counter: 'counter',
  set: 'element',
  flag: 'flag',
  max: 'max',
  min: 'min',
  multi: 'multi',
  custom: 'custom',
}

export interface ExplainParts {
  readonly reads: Pick<StateReads, 'slot' | 'slots' | 'sweep'>
  readonly unixMs: () => Millis
}

/** Checks the arguments that name a shared key, and returns it in the words of the core. */
export function checkedPlace(kind: SharedKind, { name, key }: Record<'name' | 'key', string>) {
  checkWord('kind', kind, LATTICES)
  checkMapName(name)
  checkText('key', key)
  return { lattice: LATTICES[kind], map: name, key }
}

/** Explains a key, even if it does not exist, because deleted keys may leave traces. */
export function explainKey(
  { reads, unixMs }: ExplainParts,
  kind: SharedKind,
  { name, key }: { readonly name: string; readonly key: string },
): StateExplanation {
  const place = checkedPlace(kind, { name, key })
  const views = reads.slots(place)
  const value = reads.slot(place.lattice, name, key)?.value
  return Object.freeze({
    kind,
    name,
    key,
    verdict: verdictOf(value, views, unixMs()),
    slots: views.map((view) => slotOf(view, unixMs())),
    behind: behindOf(views),
    waitingFor: reads.sweep()?.waitingFor ?? [],
  })
}

/** The members that may lack the present value, if this node has written all of it. */
function behindOf(views: readonly SlotView[]): readonly string[] | undefined {
  const ours = views.find(({ isOurs }) => isOurs)
  const isWhole = views.every((view) => view === ours || view.coveredBy.includes(ours?.node ?? ''))
  return isWhole ? ours?.behind : undefined
}

function slotOf({ value, isOurs, ...view }: SlotView, nowMs: Millis) {
  const text = value === undefined ? 'a tombstone' : textOf(value, nowMs)
  return Object.freeze({ ...view, self: isOurs, text })
}

function verdictOf(
  value: SlotValue | undefined,
  views: readonly SlotView[],
  nowMs: Millis,
): string {
  const parts = views.length === 1 ? 'one slot' : `${views.length} slots`
  if (views.length === 0) return 'unknown here: it was never set, or its tombstone is forgotten'
  if (value !== undefined) return `${textOf(value, nowMs)}; made of ${parts}`
  // The latest write is the one that no other write covers.
  const latest = views.find(({ coveredBy }) => coveredBy.length === 0)
  if (latest?.value?.kind === 'register' && latest.hidden !== undefined) {
    const { name } = latest.value.writer
    return `hidden: a lease of ${name}, which ${HIDDEN[latest.hidden]}; made of ${parts}`
  }
  return `deleted; its tombstone (${parts}) keeps older writes from coming back`
}

/** What happened to the member that has the lease. */
const HIDDEN: Readonly<Record<Hidden, string>> = {
  failed: 'has failed',
  left: 'has left',
  unknown: 'is not a member here',
  returned: 'has returned, but not yet confirmed that it is the same process',
  restarted: 'has restarted since',
}

function textOf(value: SlotValue, nowMs: Millis): string {
  switch (value.kind) {
    case 'register': {
      const { writer, stamp, endsMs, lease } = value
      const bound = lease ? ', as a lease' : ''
      const ends = endsMs === undefined ? '' : `, ends in ${spanText(endsMs - nowMs)}`
      return `set by ${writer.name} ${spanText(nowMs - stamp.ms)} ago${bound}${ends}`
    }
    case 'counter':
    case 'max':
    case 'min':
      return `the value is ${value.value}`
    case 'element':
      return 'is in the set'
    case 'flag':
      return 'is raised'
    case 'multi':
      return value.values.length === 1 ? 'one value' : `${value.values.length} concurrent values`
    case 'custom':
      return `a value of ${value.value.length} bytes`
  }
}
