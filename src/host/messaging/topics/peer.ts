// The subscriptions of one session: keeps the member's list, and sends it ours if it wants that. One
// update is under way at a time, and later changes are merged, so a slow member costs no more than the
// list itself. New subscriptions can also go ahead of their turn, so that no later message overtakes them.
//
// The member's list is unknown until its last part arrives, and messages to it are held until then.
// Invariant: the answer to an added topic goes out before any message of that topic. It states how far
// this node has published, so the subscriber does not mistake earlier messages for lost ones.

import type { Millis } from '../../../core/index.ts'
import { IGNORED } from '../../base/async/waiting.ts'
import { type Budget, COST_BYTES } from '../../base/budget.ts'
import type { Clock } from '../../base/clock.ts'
import { reasonOf } from '../../network/links/errors.ts'
import { type MessageLimits, type QueueSize, tableBudget } from '../../network/links/limits.ts'
import type { Session } from '../../network/links/session.ts'
import type { Channels } from '../channels/channels.ts'
import { MessagesAwaitingList } from './awaiting-list.ts'
import type { PublishLog } from './publish-log.ts'
import { encodeUpdate, type Position, type Update } from './update.ts'

/** So many of the longest names fit into one message. */
const UPDATE_TOPICS_MAX = 10_000
/** Without a message to the member, no topic goes ahead while it has not confirmed so many. */
const UNPROMPTED_MAX = 256

export interface PeerParts {
  readonly name: string
  readonly session: Session
  readonly waiting: QueueSize
  readonly clock: Clock
  readonly limits: MessageLimits
  readonly channels: Channels
  readonly log: PublishLog
  readonly wantsLists: () => boolean
  /** Called once, when messages no longer need to wait for the member's list. */
  readonly onListKnown: () => void
  /** Called once, when the member has our whole list. `run` is that of the member. */
  readonly onOurListConfirmed: (run: number) => void
}

export class Peer {
  readonly name: string
  /** Undefined if the member has too long a list. It then receives every topic, and refuses unwanted ones. */
  topics: Set<string> | undefined = new Set()
  isListKnown = false
  /** The member gets our list. */
  getsOurList = false
  hasSubscribed = false
  /** The member leaves, and all that it has published has arrived. */
  hasFinished = false
  /** The filter in the member's meta when its path was last checked. */
  filter: string | undefined
  /** When messages of the member were last noticed. */
  lastMessageMs = Number.NEGATIVE_INFINITY
  readonly held: MessagesAwaitingList
  readonly sinceMs: Millis
  readonly #parts: PeerParts
  /** Counts `topics`. */
  readonly #budget: Budget
  readonly #listKnown = Promise.withResolvers<void>()
  /** The run of the member. Undefined before its first update, which resolves `#greeted`. */
  #run: number | undefined
  readonly #greeted = Promise.withResolvers<void>()
  /** The topics that have changed here, and whether the updates so far have listed them. */
  readonly #changed = new Map<string, boolean>()
  /** The last message of each topic that the full queue has refused; 0 only names the topic. */
  readonly #lost = new Map<string, number>()
  /** This node publishes nothing more. */
  #isFinishing = false
  /** Resolve when the member has the update that is under way, and the one after it. */
  #sending: PromiseWithResolvers<void> | undefined
  #next: PromiseWithResolvers<void> | undefined
  #answered = Promise.withResolvers<void>()
  #sentMs: Millis
  #hasOurList = false
  #isOurListSent = false
  /** The topics of `#changed` that were added after our whole list was sent. */
  readonly #added = new Set<string>()
  /** The topics that went ahead, and are not confirmed. */
  #aheadCount = 0

  constructor(parts: PeerParts) {
    this.#parts = parts
    this.#budget = tableBudget(parts.limits)
    this.name = parts.name
    this.held = new MessagesAwaitingList(parts.waiting)
    this.sinceMs = parts.clock.now()
    this.#sentMs = this.sinceMs
    this.planUpdate()
  }

  /** Resolves when the member's list is complete, or the session has ended. */
  get listKnown(): Promise<void> {
    return this.#listKnown.promise
  }

  /** Resolves when the member has all changes so far, or the session has ended. */
  get updated(): Promise<void> | undefined {
    return (this.#next ?? this.#sending)?.promise
  }

  /** For how long the member has not confirmed an update. */
  get silentMs(): Millis {
    return this.#sending === undefined ? 0 : this.#parts.clock.now() - this.#sentMs
  }

  /** False if the member is known not to subscribe to a topic. */
  maySubscribe(topic: string): boolean {
    return !this.isListKnown || this.topics?.has(topic) !== false
  }

  receive({ add, remove, more, last, run, wants, answers }: Update): void {
    this.#run = run
    this.hasFinished ||= last
    this.#greeted.resolve()
    if (wants) this.sendOurList()
    if (answers) return this.#answered.resolve()
    for (const topic of remove) if (this.topics?.delete(topic)) this.#budget.remove(costOf(topic))
    for (const topic of add) this.#addTopic(topic)
    this.hasSubscribed ||= add.length > 0
    if (add.length > 0) this.#answer(add)
    if (!more) this.#noteListKnown()
  }

  /** Sends our list, and from now on its changes. */
  sendOurList(): void {
    if (this.getsOurList) return
    this.getsOurList = true
    for (const topic of this.#parts.channels.names()) this.#changed.set(topic, false)
    this.planUpdate()
  }

  /** This node has subscribed to a topic, or has ended its subscription. */
  toggle(topic: string, isOn: boolean): void {
    if (!this.getsOurList) return
    const isListed = this.#changed.get(topic) ?? !isOn
    // A subscription that ends and begins again is sent again, since it needs new positions.
    if (isListed || isOn) this.#changed.set(topic, isListed)
    else this.#changed.delete(topic)
    this.planUpdate()
    if (!isOn || !this.#isOurListSent) return void this.#added.delete(topic)
    // This member may reply to a message that goes to another one.
    if (this.#added.add(topic).size === 1 && this.#sending !== undefined)
      void Promise.resolve().then(() => this.#aheadCount < UNPROMPTED_MAX && this.sendAhead())
  }

  /** Sends the new subscriptions now. The planned update follows them, and so confirms them too. */
  sendAhead(): void {
    const { channels } = this.#parts
    if (this.#added.size === 0) return
    if (this.#aheadCount >= channels.size + UPDATE_TOPICS_MAX) return
    const topics = [...this.#added]
    this.#added.clear()
    for (const topic of topics) this.#changed.delete(topic)
    while (topics.length > 0) this.#sendAdded(topics.splice(0, UPDATE_TOPICS_MAX))
  }

  /** Reports a message that found no room. Before the member's list, the answer to it does that. */
  lose(topic: string, serial: number): void {
    if (!this.isListKnown) return
    this.#lost.set(topic, serial)
    this.planUpdate()
  }

  /** Names the topic of a message that takes long, so that a crash of this node meanwhile is a gap in it. */
  announce(topic: string): void {
    if (this.#lost.has(topic)) return
    this.#lost.set(topic, 0)
    this.planUpdate()
  }

  /** Reports that this node publishes nothing more. The node may close before a busy member has confirmed an earlier update. */
  finish(): void {
    const { log, session, wantsLists } = this.#parts
    this.#isFinishing = true
    if (!this.hasSubscribed && this.#run !== undefined) return
    this.planUpdate()
    if (this.#sending === undefined || this.#lost.size > 0) return
    const update = { last: true, more: true, run: log.run, wants: wantsLists() }
    session.send(encodeUpdate(update), IGNORED, 'control')
  }

  /** An update without changes still opens the connection, and reveals a restart. */
  planUpdate(): void {
    if (this.#next !== undefined) return
    this.#next = Promise.withResolvers<void>()
    if (this.#sending === undefined) void Promise.resolve().then(() => this.#sendUpdates())
  }

  /** Ends all waits. */
  end(): void {
    const waits = [this.#listKnown, this.#greeted, this.#answered, this.#sending, this.#next]
    for (const one of waits) one?.resolve()
    this.#budget.close()
  }

  #addTopic(topic: string): void {
    if (this.topics === undefined || this.topics.has(topic)) return
    if (this.topics.size >= this.#parts.limits.topics || this.#budget.isFull)
      return this.#dropList()
    this.topics.add(topic)
    this.#budget.add(costOf(topic))
  }

  #dropList(): void {
    this.topics = undefined
    this.#budget.close()
  }

  /** Goes out before any message of these topics. The member sends no further update until it arrives. */
  #answer(topics: readonly string[]): void {
    const { log, session, wantsLists } = this.#parts
    const positions = topics.flatMap((topic) =>
      log.positions(topic, this.held.progressBefore(topic)),
    )
    const last = this.#isFinishing && this.#lost.size === 0
    const answer = { answers: true, run: log.run, wants: wantsLists(), last, positions }
    session.send(encodeUpdate(answer), IGNORED, 'control')
  }

  #noteListKnown(): void {
    if (this.isListKnown) return
    this.isListKnown = true
    this.#listKnown.resolve()
    this.#parts.onListKnown()
  }

  #sendAdded(add: readonly string[]): void {
    const { log, session, wantsLists } = this.#parts
    const resolve = () => {
      this.#aheadCount -= add.length
    }
    const reject = () => {
      this.#aheadCount -= add.length
      if (session.end !== undefined) return
      for (const topic of add) this.#changed.set(topic, true)
      this.planUpdate()
    }
    this.#aheadCount += add.length
    const update = { add, more: true, run: log.run, wants: wantsLists() }
    session.send(encodeUpdate(update), { resolve, reject }, 'control')
  }

  async #sendUpdates(): Promise<void> {
    const { clock, onOurListConfirmed, session } = this.#parts
    while (this.#next !== undefined) {
      const update = this.#takeUpdate()
      const isPartial = this.#changed.size + this.#lost.size > 0
      this.#sending = isPartial ? Promise.withResolvers<void>() : this.#next
      if (!isPartial) this.#next = undefined
      this.#sentMs = clock.now()
      await this.#send(update)
      if (session.end !== undefined) return
      if (!this.#hasOurList && !update.more && this.#run !== undefined)
        onOurListConfirmed(this.#run)
      this.#hasOurList ||= !update.more
      this.#sending.resolve()
    }
    this.#sending = undefined
  }

  #takeUpdate(): Update {
    const { channels, log, wantsLists } = this.#parts
    const changed = takeSome(this.#changed).map(([topic]) => topic)
    const update = {
      add: changed.filter((topic) => channels.hasListener(topic)),
      remove: changed.filter((topic) => !channels.hasListener(topic)),
      positions: takeSome(this.#lost).map(([topic, serial]): Position => [topic, serial, 0, false]),
      more: this.#changed.size > 0 || !this.getsOurList,
      last: this.#isFinishing && this.#lost.size === 0,
      run: log.run,
      wants: wantsLists(),
      answers: false,
    }
    this.#isOurListSent ||= !update.more
    for (const topic of update.add) this.#added.delete(topic)
    return update
  }

  async #send(update: Update): Promise<void> {
    const { channels, session } = this.#parts
    while (session.end === undefined) {
      try {
        this.#answered = Promise.withResolvers<void>()
        // Before a second try, a new subscription to a removed topic may have gone ahead.
        const remove = update.remove.filter((topic) => !channels.hasListener(topic))
        await new Promise<void>((resolve, reject) =>
          session.send(encodeUpdate({ ...update, remove }), { resolve, reject }, 'control'),
        )
        await this.#greeted.promise
        if (update.add.length > 0) await this.#answered.promise
        return
      } catch (error) {
        // A refusal is final. Any other error leaves the update's fate open, and sending it twice does no harm.
        if (reasonOf(error) === 'no-listener') return
      }
    }
  }
}

const costOf = (topic: string): number => COST_BYTES.listedTopic + topic.length

/** Removes as many entries as fit into one update. */
function takeSome<T>(byTopic: Map<string, T>): readonly (readonly [string, T])[] {
  const taken: [string, T][] = []
  for (const entry of byTopic) {
    byTopic.delete(entry[0])
    if (taken.push(entry) === UPDATE_TOPICS_MAX) break
  }
  return taken
}
