// The open watches over own keys or shared values, by topic and by prefix. A topic is a text that
// the caller chooses, for example for one map.

import type { Clock } from '../base/clock.ts'
import { type NodeLimits, tableBudget } from '../network/links/limits.ts'
import type { Faults } from '../reports/faults/faults.ts'
import { PrefixIndex } from './prefix-index.ts'
import { StateWatch, type StateWatchParts } from './state-watch.ts'

export interface Watching<Change, T>
  extends Pick<StateWatchParts<Change, T>, 'initial' | 'signal' | 'keyOf' | 'read'> {
  readonly prefix: string
}

export interface WatchersParts {
  readonly clock: Clock
  readonly faults: Faults
  readonly limits: NodeLimits
}

interface Watcher<Change> {
  readonly push: (change: Change) => void
  readonly end: () => void
}

export class Watchers<Change> {
  readonly #watchersByTopic = new Map<string, PrefixIndex<Watcher<Change>>>()
  readonly #clock: Clock
  readonly #faults: Faults
  readonly #limits: NodeLimits
  #isClosed = false
  #dropped = 0
  #gaps = 0

  constructor({ clock, faults, limits }: WatchersParts) {
    this.#limits = limits
    this.#faults = faults
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#watchersByTopic.size === 0
  }

  /** Changes that slow readers missed. */
  get dropped(): number {
    return this.#dropped
  }

  /** How often a reader began to miss changes. */
  get gaps(): number {
    return this.#gaps
  }

  /** The watchers of a topic whose prefix begins `key`. */
  of(topic: string, key: string): readonly Watcher<Change>[] {
    return this.#watchersByTopic.get(topic)?.matching(key) ?? []
  }

  open<T>(topic: string, { prefix, ...watching }: Watching<Change, T>): StateWatch<Change, T> {
    const watcher: Watcher<Change> = {
      push: (change) => watch.push(change),
      end: () => watch.end(),
    }
    // Added first: a watch whose signal is aborted ends while it is created.
    this.#add(topic, prefix, watcher)
    const watch = new StateWatch({
      ...watching,
      clock: this.#clock,
      budget: tableBudget(this.#limits),
      onEnd: () => this.#remove(topic, prefix, watcher),
      onDrop: (count, isNewGap) => {
        this.#dropped += count
        this.#faults.count('reader', 'a watch of state', count)
        if (isNewGap) this.#gaps++
      },
    })
    if (this.#isClosed) watch.end()
    return watch
  }

  /** Ends all watches. */
  close(): void {
    this.#isClosed = true
    for (const { items } of [...this.#watchersByTopic.values()]) {
      for (const { end } of items) end()
    }
  }

  #add(topic: string, prefix: string, watcher: Watcher<Change>): void {
    const watchers = this.#watchersByTopic.get(topic) ?? new PrefixIndex()
    watchers.add(prefix, watcher)
    this.#watchersByTopic.set(topic, watchers)
  }

  #remove(topic: string, prefix: string, watcher: Watcher<Change>): void {
    const watchers = this.#watchersByTopic.get(topic)
    watchers?.delete(prefix, watcher)
    if (watchers?.isEmpty) this.#watchersByTopic.delete(topic)
  }
}
