// The tests of earlier releases that fail against today's package, each with its reason. Only three reasons
// count. The test expects a wrong result that was corrected. Or two releases differ, both cannot be kept,
// and today's behaviour is the one that loses nothing and cannot hang. Or the test fixes a route between
// members that no guarantee promised. Every other failure is a break to fix.

export interface Excuse {
  /** The newest release with this failure. The row also holds for the earlier ones. */
  readonly until: string
  readonly file: string
  /** For each failure, a part of the test's name or of the compiler's message. */
  readonly failures: readonly string[]
  readonly reason: string
}

export const EXCUSES: readonly Excuse[] = [
  {
    until: '0.6.0',
    file: 'test/scenarios/busy-start.test.ts',
    failures: ['need no more exchanges or packets than fast ones'],
    reason:
      'Route: floods of joins share the usual rounds. Busy members send 81 packets instead of 106, but fast ones 58 instead of 111.',
  },
  {
    until: '0.5.0',
    file: 'test/host/messaging/topics/schema-after-json.test.ts',
    failures: ['that JSON changes'],
    reason:
      'Releases differ: 0.5.0 refuses the value, and 0.4.0 delivers it to subscribers with other schemas.',
  },
  {
    until: '0.4.0',
    file: 'test/host/messaging/topics/bystanders.test.ts',
    failures: ['the first publish reaches a member that froze before it could announce its topic'],
    reason: 'Wrong result: that subscriber was in neither `taken` nor `failed`. It is in `taken`.',
  },
  {
    until: '0.4.0',
    file: 'test/scenarios/state/writers-tell-all.test.ts',
    failures: ['a write reaches all members after one hop'],
    reason:
      'Route: the writer sent a copy to each of 100 members. Relays take that load, in further hops.',
  },
  {
    until: '0.3.0',
    file: 'test/host/coordination/leases.test.ts',
    failures: ['with a sixth member on the small side of five, quorum 4 runs on 0 sides'],
    reason: 'Wrong result: without a quorum, `claim` was false although nobody had the key.',
  },
  {
    until: '0.3.0',
    file: 'test/host/coordination/singleton.test.ts',
    failures: ['a task that ignores its signal stays on its member until that leaves'],
    reason: 'Wrong result: a second run began while the first went on. It waits for the lease.',
  },
  {
    until: '0.3.0',
    file: 'test/host/coordination/ownership/ownership.test.ts',
    failures: ['wrong arguments are refused with their name'],
    reason: 'Releases differ: the same error names the filter `handler` too, which 0.4.0 accepts.',
  },
  {
    until: '0.3.0',
    file: 'test/host/messaging/messages/message-limits.test.ts',
    failures: ['a name has up to 255 bytes'],
    reason: 'Releases differ: 0.3.0 refuses a longer name, and 0.4.0 delivers its messages.',
  },
  {
    until: '0.3.0',
    file: 'test/host/state/presence/presence.test.ts',
    failures: ['with full state, a connection waits with a warning, and further ones are refused'],
    reason:
      'Releases differ: 0.3.0 refuses connections while other maps are full, and 0.4.0 tracks them.',
  },
  {
    until: '0.3.0',
    file: 'test/host/messaging/messages/topics.test.ts',
    failures: ['waits no longer than asked for a member that does not say whether it subscribes'],
    reason:
      'Releases differ: 0.3.0 waits for a silent member without subscriptions, and lists it in `failed`.',
  },
]
