// All faults that hearsay sees without a guess. The key of a row is the name of its finding in `doctor`,
// and the label `fault` of its alert. Findings, the metric `faults_total` and
// docs/troubleshooting/faults.md follow from the rows, and test/agent/faults plays each of them.

/** The alert for a fault that goes on. Each row with it has a series of `faults_total`. */
export const LASTING = 'HearsayFaultLasts'

interface Row {
  readonly says: string
  /** The metrics that show it, without `hearsay_`. */
  readonly metrics: readonly string[]
  readonly alerts: readonly `Hearsay${string}`[] | { readonly noneBecause: string }
  /** Relative to docs/. */
  readonly page: string
}

/** A fault that happens, and that `Faults` counts. Its finding is a note by default. */
export interface CountedRow extends Row {
  readonly fix: string
  /** The core or the transport counts it in `metrics`. Other faults need a call of `Faults.count`. */
  readonly isSampled?: true
  /** A fault of the cluster: on the member that `doctor` asks, its finding is a warning. */
  readonly warns?: true
  /** Work is lost, and no caller sees that. From so many cases on any one member, its finding is a warning. */
  readonly lostFrom?: number
}

/** A busy service meets a bad message now and then. The alert for a lasting fault allows as many. */
const NOT_RARE = 3

const drops = (reasons: string) => reasons.split(' ').map((reason) => `rx_drop_${reason}_total`)

const counted = {
  listener: {
    says: 'a listener or another callback threw',
    fix: 'the log of that member has the error',
    metrics: ['listener_errors_total'],
    alerts: [LASTING],
    page: 'troubleshooting/messages.md',
    lostFrom: NOT_RARE,
  },
  schema: {
    says: 'a schema or codec refused a message on arrival',
    fix: 'compare the types of sender and receiver; the log of that member names the field',
    metrics: ['invalid_messages_total'],
    alerts: [LASTING],
    page: 'troubleshooting/messages.md',
    lostFrom: NOT_RARE,
  },
  publish: {
    says: 'a published message failed for at least one member',
    fix: 'the field `failed` of its result, or its error, has the reason',
    metrics: ['topic_errors_total', 'topic_errors_by_name_total'],
    alerts: ['HearsayMessagesFail'],
    page: 'troubleshooting/messages.md',
  },
  send: {
    says: 'a message of a channel failed for a living member',
    fix: 'the error of the call has the reason',
    metrics: [],
    alerts: [LASTING],
    page: 'errors.md#hearsay_not_taken',
  },
  gap: {
    says: 'messages or events did not reach the application, which got a gap',
    fix: 'fix the findings "schema", "queue" and "links" first, since each causes gaps; without them, look for a crashed or unreachable publisher',
    metrics: ['events_missed_total'],
    alerts: [LASTING],
    page: 'troubleshooting/messages.md',
  },
  reader: {
    says: 'a loop or listener was too slow, and lost messages, events or changes',
    fix: 'read faster, raise bufferSize, or end a loop that nothing reads',
    metrics: ['events_dropped_total', 'state_watch_dropped_total', 'state_watch_gaps_total'],
    alerts: [LASTING],
    page: 'limits.md',
    lostFrom: 1,
  },
  queue: {
    says: 'a full queue refused a message or call',
    fix: 'await your calls, and look for a slow member',
    metrics: [],
    alerts: [LASTING],
    page: 'limits.md',
  },
  limit: {
    says: 'a limit refused or dropped an entry',
    fix: 'the error of the call or the log names the limit; end what is unused, or add members',
    metrics: [],
    alerts: [LASTING],
    page: 'limits.md',
  },
  request: {
    says: 'a request failed, timed out or was aborted',
    fix: 'the error of the call has the reason; on a member that gave no answer, look for a handler that hangs',
    metrics: ['request_errors_total', 'request_errors_by_name_total'],
    alerts: ['HearsayRequestsFail'],
    page: 'troubleshooting/requests.md',
  },
  handler: {
    says: 'a handler threw, or its request was invalid',
    fix: 'the log of that member has the error',
    metrics: ['handler_errors_total', 'handler_errors_by_name_total'],
    alerts: ['HearsayRequestsFail'],
    page: 'troubleshooting/requests.md',
  },
  shedding: {
    says: 'a handler did not run, because its request could no longer end in time',
    fix: 'add members with that handler, or send fewer requests',
    metrics: ['handler_refusals_total'],
    alerts: ['HearsayRequestsFail'],
    page: 'troubleshooting/requests.md#an-overloaded-handler',
  },
  'job-error': {
    says: 'a job or singleton threw',
    fix: 'the caller or the log of that member has the error',
    metrics: ['job_errors_total', 'job_errors_by_name_total'],
    alerts: ['HearsayJobFailed'],
    page: 'troubleshooting/jobs.md',
  },
  tick: {
    says: 'a scheduled run was left out, because the members did not decide who runs it',
    fix: '`hearsay jobs` shows whether another member has run it; the log of that member has the cause',
    metrics: ['jobs_without_quorum'],
    alerts: ['HearsayNoQuorum'],
    page: 'troubleshooting/jobs.md#a-job-never-ran',
    lostFrom: 1,
  },
  lease: {
    says: 'a job or lock lost its key while it ran',
    fix: 'check the network, or raise leaseMs if the process was blocked',
    metrics: ['leases_lost_total'],
    alerts: ['HearsayLeaseLost'],
    page: 'guarantees/locks.md#leases',
  },
  'lock-wait': {
    says: 'a call did not get its lock in time',
    fix: '`hearsay jobs` shows the holder; shorten its section, or raise timeoutMs',
    metrics: ['lock_timeouts_total'],
    alerts: { noneBecause: 'a short `timeoutMs` is a usual answer to contention; see `locks`' },
    page: 'troubleshooting/locks.md#a-lock-times-out',
  },
  'lock-ttl': {
    says: 'a lock expired before its release',
    fix: 'release it earlier, extend it, or raise ttlMs',
    metrics: ['locks_expired_total'],
    alerts: { noneBecause: 'some programs let a lock expire on purpose' },
    page: 'troubleshooting/locks.md#two-holders-or-two-leaders',
  },
  writes: {
    says: 'a write of state was rejected',
    fix: 'the error of each write has the reason; if a limit was reached, delete keys or write less',
    metrics: ['state_writes_refused_total'],
    alerts: [LASTING],
    page: 'state.md#limits',
  },
  acks: {
    says: 'a write got fewer acknowledgements than it asked for',
    fix: 'compare acks with hearsay members; failed members still count, and the finding "members" has the next step',
    metrics: [],
    alerts: [LASTING],
    page: 'troubleshooting/values.md',
  },
  unawaited: {
    says: 'a write or broadcast that no caller awaited has failed',
    fix: 'the log of that member has the error; await the call to handle it',
    metrics: [],
    alerts: [LASTING],
    page: 'troubleshooting/values.md',
    lostFrom: 1,
  },
  unreadable: {
    says: 'a schema or codec could not read a shared value',
    fix: 'give all members compatible schemas; the read has thrown the error',
    metrics: ['state_unreadable_total'],
    alerts: [LASTING],
    page: 'troubleshooting/values.md',
  },
  stale: {
    says: 'a listener, job or section ran without the earlier writes of a member, which did not arrive',
    fix: 'the log of that member names the writer; check it with `hearsay why`',
    metrics: [],
    alerts: [LASTING],
    page: 'troubleshooting/values.md',
  },
  merge: {
    says: 'the merge or validate of a custom map threw or broke a law',
    fix: 'members may hold different values; the log of that member has the first error',
    metrics: [],
    alerts: [LASTING],
    page: 'troubleshooting/values.md',
    lostFrom: 1,
  },
  room: {
    says: 'state of other members was rejected because the member holds too much',
    fix: 'store references instead of data, or set a --ttl; compare hearsay kv stats with the limits in the manual',
    metrics: drops('state_full'),
    alerts: [LASTING],
    page: 'state.md#limits',
    isSampled: true,
    warns: true,
  },
  clock: {
    says: 'shared writes were delayed because their timestamps were over a minute in the future',
    fix: 'synchronize all clocks with NTP; hearsay monitor --types clock-skew names the members that are ahead',
    metrics: ['state_stalls_total'],
    alerts: [LASTING],
    page: 'state/consistency.md#clock-skew',
    isSampled: true,
    warns: true,
  },
  label: {
    says: 'packets or streams with another label were dropped',
    fix: 'a member with another --label sends to this address: compare the labels, or remove the address from its --join',
    metrics: drops('label'),
    alerts: ['HearsayWrongLabelOrKey'],
    page: 'troubleshooting/cannot-join.md',
    isSampled: true,
    warns: true,
  },
  key: {
    says: 'packets or streams could not be decrypted, or were not encrypted',
    fix: 'compare the keys of all members; hearsay info shows whether one is set',
    metrics: drops('crypto'),
    alerts: ['HearsayWrongLabelOrKey'],
    page: 'troubleshooting/cannot-join.md',
    isSampled: true,
    warns: true,
  },
  name: {
    says: 'claims of a name that another address uses were rejected',
    fix: 'two members have the same name: give each a unique --name',
    metrics: ['name_conflicts_total'],
    alerts: [LASTING],
    page: 'troubleshooting/cannot-join.md',
    isSampled: true,
    warns: true,
  },
  version: {
    says: 'members with incompatible protocol versions were ignored',
    fix: 'hearsay members -o wide shows the versions; update the oldest',
    metrics: drops('vsn'),
    alerts: [LASTING],
    page: 'troubleshooting/cannot-join.md',
    isSampled: true,
    warns: true,
  },
  overload: {
    says: 'packets or members were rejected because there were too many',
    fix: 'see the hearsay_* counters at /v1/metrics; raise membersMax, or find the sender',
    metrics: [...drops('overload table_full'), 'packets_overflowed_total', 'streams_refused_total'],
    alerts: [LASTING],
    page: 'troubleshooting/cpu-and-memory.md',
    isSampled: true,
    warns: true,
  },
  garbage: {
    says: 'invalid packets or entries were dropped',
    fix: 'caused by a faulty member, a damaged link or another program; the log has the addresses',
    // The other drops of state are part of each deployment, such as a late delta of a member that has left.
    metrics: drops(
      'size crc compress bomb nesting type msgpack name addr meta truncated state state_ignored state_slot state_generation state_beat',
    ),
    alerts: { noneBecause: 'port scanners cause it, and the application loses nothing' },
    page: 'production/security.md',
    isSampled: true,
  },
} as const satisfies Readonly<Record<string, CountedRow>>

export type CountedFault = keyof typeof counted
export const countedFaults: Readonly<Record<CountedFault, CountedRow>> = counted

/** Faults that hold for a while. A check in agent/doctor finds each, and chooses its words and severity. */
export const conditions = {
  members: {
    says: 'a member is suspect or has failed',
    metrics: ['failures_total', 'crashes_total'],
    alerts: ['HearsayMemberFailed', 'HearsaySplit'],
    page: 'troubleshooting/members.md',
  },
  slow: {
    says: 'the event loop of a member blocks again and again',
    metrics: ['slow_member_block_seconds', 'health_score'],
    alerts: ['HearsaySlowMember', 'HearsayOverloaded'],
    page: 'troubleshooting/requests.md#a-slow-member',
  },
  links: {
    says: 'a member takes no messages',
    metrics: ['link_wait_seconds', 'link_failures_total'],
    alerts: ['HearsayLinkStuck'],
    page: 'troubleshooting/requests.md',
  },
  paths: {
    says: 'two members cannot connect to each other',
    metrics: [],
    alerts: {
      noneBecause: 'other members relay, and the calls that fail have alerts of their own',
    },
    page: 'troubleshooting/requests.md#a-broken-path',
  },
  council: {
    says: 'the council cannot decide, so locks and jobs wait',
    metrics: ['council_blocked'],
    alerts: ['HearsayCouncilBlocked'],
    page: 'troubleshooting/jobs.md#a-lost-majority',
  },
  jobs: {
    says: 'a job, singleton or lock gets too few votes',
    metrics: ['jobs_without_quorum'],
    alerts: ['HearsayNoQuorum'],
    page: 'troubleshooting/jobs.md#a-job-never-ran',
  },
  locks: {
    says: 'a lock stays held while other calls wait or fail',
    metrics: ['lock_held_by_name_seconds', 'lock_calls_timed_out_by_name'],
    alerts: ['HearsayLockStuck'],
    page: 'troubleshooting/locks.md#a-lock-times-out',
  },
  schedule: {
    says: 'the last run of a scheduled job has failed or was lost',
    metrics: ['jobs_lost_total', 'jobs_recently_lost'],
    alerts: ['HearsayJobLost'],
    page: 'guide/jobs.md#the-history',
  },
  missed: {
    says: 'a scheduled job has missed runs, which were not made up',
    metrics: ['schedule_last_success_timestamp_seconds'],
    alerts: { noneBecause: 'only you know the schedule; add an alert for a missed job' },
    page: 'troubleshooting/jobs.md#a-job-never-ran',
  },
  skipped: {
    says: 'a scheduled job skips its ticks behind a run that is still at work',
    metrics: ['jobs_skipped_total'],
    alerts: { noneBecause: 'some jobs skip by design; add an alert for a missed job' },
    page: 'troubleshooting/jobs.md#a-job-never-ran',
  },
  unscheduled: {
    says: 'no living member has a scheduled job',
    metrics: ['schedule_last_success_timestamp_seconds'],
    alerts: { noneBecause: 'a retired job looks the same; add an alert for a missed job' },
    page: 'troubleshooting/jobs.md#a-job-never-ran',
  },
  disk: {
    says: 'a member cannot write its data folder',
    metrics: ['disk_failing', 'disk_failures_total'],
    alerts: ['HearsayDiskFailing'],
    page: 'state/persistence.md',
  },
} as const satisfies Readonly<Record<string, Row>>

export type Fault = CountedFault | keyof typeof conditions
export const faultTable: Readonly<Record<Fault, Row>> = { ...counted, ...conditions }
