// The core: the kernel with the services for events, replicated state and Serf. The only file that
// knows all four.

import type { Config } from './contract/config.ts'
import type {
  Command,
  Effect,
  Evidence,
  Input,
  JoinTarget,
  Machine,
  MemberView,
  Millis,
  Reads,
  StateReads,
} from './contract/io.ts'
import { EventLog } from './events/log/events.ts'
import { eventService } from './events/service.ts'
import { assemble, type CoreParts } from './kernel/assemble.ts'
import { perform } from './kernel/commands.ts'
import { keyUse } from './kernel/key-use.ts'
import { watchedMembers } from './kernel/members/crash-checks.ts'
import type { Commands, Parts, Service } from './kernel/port/parts.ts'
import { viewOf } from './kernel/port/views.ts'
import { step } from './kernel/step.ts'
import { unconfirmedWrites } from './replication/handing-over.ts'
import { stateTimers } from './replication/handlers.ts'
import { keepMs, partnerNames } from './replication/partners.ts'
import { makeReplicationState, type StateTask } from './replication/replication-state.ts'
import { stateService } from './replication/service.ts'
import type { StateParts } from './replication/state-parts.ts'
import { readsOf } from './replication/state-reads.ts'
import { makeSerfSide, type SerfParts } from './serf/serf-data.ts'
import { serfService } from './serf/service.ts'
import type { WireSettings } from './wire/settings.ts'

type AllParts = Parts & SerfParts & StateParts

// The compiler checks here that each command has an owner.
const commands = { ...perform, ...eventService.commands, ...stateService.commands }
commands satisfies Commands<AllParts, Command['kind']>

/** The protocol as a state machine: inputs with their time go in, effects come out. */
export class Core implements Machine, Reads {
  readonly config: Config
  readonly state: StateReads
  readonly wire: WireSettings
  readonly #parts: AllParts

  constructor(config: Config, given: CoreParts) {
    this.config = config
    const services: Service<AllParts>[] = [eventService, stateService]
    if (config.application === 'serf') services.push(serfService)
    this.#parts = Object.assign(assemble(config, given, services as Service[]), {
      events: new EventLog(),
      state: makeReplicationState(),
      runTask: (task: StateTask) => stateTimers[task](this.#parts),
      serf: makeSerfSide(config.name),
    })
    this.state = readsOf(this.#parts)
    this.wire = this.#parts.wire
  }

  get deadline(): Millis {
    return this.#parts.timers.next
  }

  step(now: Millis, input: Input): readonly Effect[] {
    return step(this.#parts, now, input)
  }

  // ---- reads ------------------------------------------------------------------------

  get health(): number {
    return this.#parts.awareness.score
  }

  memberViews(): readonly MemberView[] {
    const views: MemberView[] = []
    for (const row of this.#parts.members.rows) if (row.known) views.push(viewOf(row))
    for (const view of this.#parts.departed.views) {
      if (this.#parts.members.find(view.name) === undefined) views.push(view)
    }
    return views
  }

  memberView(name: string): MemberView | undefined {
    const row = this.#parts.members.find(name)
    return row?.known === true ? viewOf(row) : this.#parts.departed.find(name)
  }

  peerNames(countMax?: number): readonly string[] {
    return partnerNames(this.#parts, countMax)
  }

  get aliveCount(): number {
    return this.#parts.members.aliveCount
  }

  evidence(name: string): readonly Evidence[] {
    return [...this.#parts.evidenceLog.about(name)]
  }

  watched(): readonly string[] {
    return watchedMembers(this.#parts).map(({ name }) => name)
  }

  /** Unlike a probe, the host gets no patience for one pause, so that it still avoids a broken path in time. */
  patienceMs(): Millis {
    const { awareness, members, now } = this.#parts
    return awareness.isBusy ? awareness.patienceMs(now, members.size) : 0
  }

  graceMs(now: Millis): Millis {
    return this.#parts.awareness.graceMs(now, now - this.deadline)
  }

  dialled(): readonly JoinTarget[] {
    return this.#parts.seeds.joins.dialled
  }

  viewChecksum(): number {
    return this.#parts.viewChecksum.value
  }

  get unconfirmedWrites(): number {
    return unconfirmedWrites(this.#parts)
  }

  get unsent(): number {
    const { events, members, outbox } = this.#parts
    return members.hasPeers ? outbox.backlog.size + events.batcher.size : 0
  }

  queued(): { readonly membership: number; readonly user: number } {
    const { membership, queuedUser } = this.#parts.outbox
    return { membership: membership.size, user: queuedUser + this.#parts.events.batcher.size }
  }

  counters(): Readonly<Record<string, number>> {
    return { ...this.#parts.counters.all(), ...keyUse(this.#parts) }
  }

  /** Members that are alive or suspect, ourselves included. */
  get size(): number {
    return this.#parts.members.livingCount
  }

  get clusterSize(): number {
    return this.#parts.state.counted.sizeAt(this.#parts.now, keepMs(this.#parts))
  }
}
