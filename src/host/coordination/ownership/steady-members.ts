// The members that own keys, with their tags. Changes wait here for a moment, so that a member that
// fails and returns at once moves no keys. A leave or a confirmed crash does not wait.
//
// A change is pending for `holdMs`, and is then applied, unless the member has changed back.
// It applies the member's row of that moment, so further changes neither prolong the wait
// nor get lost. A node that has just joined adds members at once, or it would own all keys meanwhile.

import { isLiving, type MemberView, type Millis } from '../../../core/index.ts'
import type { Alarm, Clock } from '../../base/clock.ts'

type Tags = ReadonlyMap<string, string>

export interface SteadyMembersParts {
  readonly clock: Clock
  readonly selfName: string
  readonly holdMs: Millis
  /** When this node met its first other member; undefined if it has met none. */
  readonly metMs: Millis | undefined
  readonly memberViews: () => readonly MemberView[]
  readonly memberView: (name: string) => MemberView | undefined
  /** Called when a member was added or removed, or has other tags. */
  readonly onChange: (name: string) => void
}

export class SteadyMembers {
  readonly #parts: SteadyMembersParts
  readonly #alarm: Alarm
  readonly #tagsByName = new Map<string, Tags>()
  /** When the changes of these members take effect, in the order of time. */
  readonly #dueMsByName = new Map<string, Millis>()
  /** Until then this node is new in its cluster, and takes over the members it learns of at once. */
  #newUntilMs: Millis
  #isLeaving = false

  constructor(parts: SteadyMembersParts) {
    const { clock, holdMs, memberViews, metMs = clock.now() } = parts
    this.#parts = parts
    this.#alarm = clock.alarm(() => this.#applyDue())
    this.#newUntilMs = metMs + holdMs
    for (const view of memberViews()) {
      const tags = tagsOf(view)
      if (tags !== undefined) this.#tagsByName.set(view.name, tags)
    }
  }

  /** The tags of each member that owns keys, by its name. */
  get tagsByName(): ReadonlyMap<string, Tags> {
    return this.#tagsByName
  }

  /** Notes a change in the member table. */
  memberChanged(view: MemberView): void {
    const { clock, holdMs, selfName } = this.#parts
    const { name } = view
    if (this.#isLeaving && name === selfName) return
    const tags = tagsOf(view)
    if (areEqual(tags, this.#tagsByName.get(name))) {
      this.#dueMsByName.delete(name)
      return
    }
    const hasEnded = view.status === 'left' || view.hasCrashed === true
    if (hasEnded || (tags !== undefined && this.#isNew(name))) {
      return this.#apply(name, tags)
    }
    if (this.#dueMsByName.has(name)) return
    this.#dueMsByName.set(name, clock.now() + holdMs)
    if (this.#dueMsByName.size === 1) this.#alarm.set(clock.now() + holdMs)
  }

  /** This node gives its keys away before the others learn that it leaves. */
  leave(): void {
    this.#isLeaving = true
    this.#apply(this.#parts.selfName, undefined)
  }

  close(): void {
    this.#alarm.clear()
  }

  /** Whether this node has met its first other member less than `holdMs` ago. */
  #isNew(name: string): boolean {
    const { clock, holdMs, selfName } = this.#parts
    const now = clock.now()
    const isAlone = this.#tagsByName.size === (this.#tagsByName.has(selfName) ? 1 : 0)
    if (isAlone && name !== selfName) this.#newUntilMs = now + holdMs
    return now < this.#newUntilMs
  }

  #apply(name: string, tags: Tags | undefined): void {
    this.#dueMsByName.delete(name)
    if (tags === undefined) this.#tagsByName.delete(name)
    else this.#tagsByName.set(name, tags)
    this.#parts.onChange(name)
  }

  #applyDue(): void {
    const now = this.#parts.clock.now()
    for (const [name, dueMs] of this.#dueMsByName) {
      if (dueMs > now) return this.#alarm.set(dueMs)
      const view = this.#parts.memberView(name)
      this.#apply(name, view && tagsOf(view))
    }
  }
}

/** The tags of a member that may own keys, else undefined. */
function tagsOf(view: MemberView): Tags | undefined {
  return view.hearsay && isLiving(view) ? view.tags : undefined
}

function areEqual(one: Tags | undefined, other: Tags | undefined): boolean {
  if (one === undefined || other === undefined) return one === other
  return one.size === other.size && [...one].every(([key, text]) => other.get(key) === text)
}
