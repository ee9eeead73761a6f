// Defects of the start and the end of a process, each with the rule of `npm run verify api-storm` that it breaks.

import type { Mutant } from './mutant.ts'

const SURGE = [['surge', 4000, 3000]] as const
const ROLL = [['roll', 4000, 0]] as const

export const deploymentMutants: readonly Mutant[] = [
  {
    name: 'newcomer-vouches',
    situation: { workloads: ['starts'], faults: SURGE, nodes: 1, delayMs: 0.5, storeKeys: 2000 },
    defect: 'vouches for the shared values before it has caught up',
    aim: 'delivery',
    patches: [
      {
        file: 'host/state/vouching.ts',
        find: "if (parts.mayVouch() && this.#vouches()) return 'yes'",
        replace: "return 'yes'",
      },
    ],
  },
  {
    name: 'ready-without-the-values',
    situation: { workloads: ['starts'], faults: SURGE, storeKeys: 2000 },
    defect: 'ends its start as soon as it has joined',
    aim: 'delivery',
    patches: [
      {
        file: 'host/state/state-ready.ts',
        find: 'this.#firstPeers.length === 0) return',
        replace: 'this.#firstPeers.length >= 0) return',
      },
    ],
  },
  {
    name: 'reads-before-the-join',
    situation: { workloads: ['starts'], faults: SURGE },
    defect: 'answers reads from its empty store while it joins',
    aim: 'delivery',
    patches: [
      {
        file: 'host/messaging/messages/join-gate.ts',
        find: 'if (this.mayRead) return',
        replace: 'if (!this.#hasEndedEarly) return',
      },
    ],
  },
  {
    name: 'join-delays-keys',
    situation: { workloads: ['starts'], faults: SURGE },
    defect: 'waits two seconds after its join before it asks for a key',
    aim: 'time',
    patches: [
      {
        file: 'host/coordination/leases/caller/join-wait.ts',
        find: 'await this.#awaitTerm(call)',
        replace: 'await pauses.pause(2000, call)',
      },
    ],
  },
  {
    name: 'leave-refuses-locks',
    situation: { workloads: ['handlers'], faults: ROLL },
    defect: 'ends the lock calls of running handlers when leave() begins',
    aim: 'leave',
    patches: [
      {
        file: 'host/coordination/leases/caller/leases.ts',
        find: 'enterFinishing(limits: LeaveLimits): void {',
        replace: 'enterFinishing(limits: LeaveLimits): void { this.#lockPauses.end(leaving())',
      },
    ],
  },
  {
    name: 'leave-frees-running-key',
    situation: { workloads: ['long-runs'], faults: ROLL },
    defect: 'frees the key of a run that outlasts leave()',
    aim: 'duplicates',
    patches: [
      {
        file: 'host/coordination/leases/trustees/trustee.ts',
        find: 'this.#put(claim, process)',
        replace: 'this.#free(claim)',
      },
    ],
  },
  {
    name: 'exit-keeps-key',
    situation: { workloads: ['long-runs'], faults: ROLL },
    defect: 'keeps the keys of a process that has exited until their leases end',
    aim: 'time',
    patches: [
      {
        file: 'host/coordination/leases/trustees/trustee.ts',
        find: 'if (isConnected(process)) return',
        replace: 'return',
      },
    ],
  },
  {
    name: 'later-member-ignores-run',
    situation: { workloads: ['schedules'], faults: ROLL },
    defect: 'follows only the scheduled runs whose planned time it has seen',
    aim: 'delivery',
    patches: [
      {
        file: 'adapters/once/scheduled-job.ts',
        find: "this.#drive({ due, candidate, onEnd }, 'found')",
        replace: 'undefined',
      },
    ],
  },
  {
    name: 'lock-expires-late',
    situation: { workloads: ['handles'], faults: ROLL },
    defect: 'keeps a lock for twice its ttlMs',
    aim: 'time',
    patches: [
      {
        file: 'host/coordination/lock.ts',
        find: 'clock.now() + ttlMs',
        replace: 'clock.now() + 2 * ttlMs',
      },
    ],
  },
  {
    name: 'holder-names-nobody',
    situation: { workloads: ['handles'], faults: ROLL },
    defect: 'reports the lock of another member as free',
    aim: 'delivery',
    patches: [
      {
        file: 'host/coordination/holder.ts',
        find: 'return found.holder',
        replace: 'return undefined',
      },
    ],
  },
  {
    name: 'lock-calls-race',
    situation: { workloads: ['contention'], faults: ROLL },
    defect: 'lets all calls of a process ask for a lock at once',
    aim: 'order',
    patches: [
      {
        file: 'host/coordination/lock.ts',
        find: 'if (firstOf(queue) !== queued)',
        replace: 'if (false)',
      },
    ],
  },
]
