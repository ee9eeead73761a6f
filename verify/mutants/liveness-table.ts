// Defects that prevent something required: at least one for each of L1 to L7, and one that only the
// naive model finds.

import type { Mutant } from './mutant.ts'

const MEMBERSHIP = 'kernel/swim/membership.ts'

export const livenessMutants: readonly Mutant[] = [
  {
    name: 'suspects-for-ever',
    defect: 'lets no suspicion end',
    aim: 'L1',
    patches: [
      {
        file: 'kernel/handlers.ts',
        find: 'if (member?.suspicion === undefined) return',
        replace: 'if (member === undefined || member.suspicion !== undefined) return',
      },
    ],
    seed: 5,
  },
  {
    name: 'answers-for-others',
    defect: 'answers pings that are meant for who had its address before',
    aim: 'L1',
    patches: [
      {
        file: 'kernel/members/answering-pings.ts',
        find: "if (ping.node !== '' && ping.node !== self.name) return drop(parts, 'other_name')",
        replace: '',
      },
    ],
    seed: 15,
  },
  {
    name: 'dead-for-ever',
    defect: 'takes nobody back who was dead',
    aim: 'L2',
    patches: [
      {
        file: MEMBERSHIP,
        find: "if (this.#isForgedCeiling(known, update)) return { kind: 'refused', reason: 'incarnation' }",
        replace: "if (known.status === 'dead') return IGNORED",
      },
      {
        file: 'kernel/swim/members.ts',
        find: 'const forgotten = this.#probeOrder.filter(isOver)',
        replace:
          'const forgotten = this.#probeOrder.filter((row) => isOver(row) && row === this.self)',
      },
    ],
    seed: 4,
  },
  {
    name: 'no-healer',
    defect: 'does not look for the departed',
    aim: 'L3',
    patches: [
      {
        file: 'kernel/members/periodic-repair.ts',
        find: 'pingLost(parts, departed)',
        replace: 'pingLost(parts, [])',
      },
    ],
    seed: 5,
  },
  {
    name: 'refutation-dropped',
    defect: 'does not answer accusations of itself',
    aim: 'L4',
    patches: [
      {
        file: 'kernel/members/verdicts.ts',
        find: 'return refute(parts, verdict.accused, verdict.by)',
        replace: 'return',
      },
    ],
    seed: 5,
  },
  {
    name: 'goodbye-untold',
    defect: 'leaves without a word',
    aim: 'L5',
    patches: [
      {
        file: 'kernel/members/verdicts.ts',
        find: 'queueRumor(parts, name, message, { fallback, finished: origin.finished })',
        replace:
          'if (member !== parts.members.self) queueRumor(parts, name, message, { fallback, finished: origin.finished })',
      },
      {
        // A member that has left also answers pings, and says that it has left.
        file: 'kernel/members/own-name.ts',
        find: "if (self.status === 'left') return { kind: 'dead', incarnation, node, from: node }",
        replace: "if (self.status === 'left') return undefined",
      },
    ],
    seed: 4,
  },
  {
    name: 'join-answer-refused',
    defect: 'takes the answer to its join for garbage',
    aim: 'L6',
    patches: [
      {
        file: 'kernel/streams.ts',
        find: "if (message.kind !== 'pushPull') return joinFailed(",
        replace: "if (message.kind === 'pushPull') return joinFailed(",
      },
    ],
    seed: 2,
  },
  {
    name: 'events-untold',
    defect: 'tells its own events to nobody',
    aim: 'L7',
    patches: [
      {
        file: 'events/user-events.ts',
        find: 'passOn(parts, event, { bytes, own: true })',
        replace: 'parts.started',
      },
    ],
    seed: 1,
  },
  {
    name: 'later-accusations-forgotten',
    defect: 'takes no note of later accusations of the suspect and the dead',
    aim: 'model',
    patches: [
      {
        file: MEMBERSHIP,
        find: 'if (incarnation <= member.incarnation) return',
        replace: 'if (incarnation >= 0) return',
      },
    ],
    seed: 7,
  },
]
