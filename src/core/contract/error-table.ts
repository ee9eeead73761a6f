// All error codes, each with its reasons, whether a retry is safe, and the next step. The type of the
// codes and docs/errors.md follow from the rows. Import only its type, so that no node loads these texts.

/** The advice for one code or reason, in Markdown. Links are relative to docs/. */
export interface ErrorAdvice {
  readonly cause: string
  readonly retry: string
  readonly next: string
}

/** A reason has a `retry` of its own only where the reasons of its code differ in that. */
export type ReasonAdvice = Omit<ErrorAdvice, 'retry'> & { readonly retry?: string }

export interface ErrorRow extends ErrorAdvice {
  readonly reasons?: Readonly<Record<string, ReasonAdvice>>
}

const NOT_DELIVERED = 'Safe: it was not delivered.'
const PERHAPS_DELIVERED = 'Only if idempotent: it may have been delivered.'

export const errorTable = {
  HEARSAY_TIMEOUT: {
    cause: 'A call took longer than its `timeoutMs`, or a running job or lock lost its lease.',
    retry:
      'It depends on the `reason`. Without one, a request or message may still arrive, so repeat it only if its handler is idempotent. Waiting again with `ready`, `state.ready`, `state.sync` or `holder` is always safe.',
    next: 'For a request, look for a [slow member](troubleshooting/requests.md#a-slow-member), or raise `timeoutMs`. For `ready` and `state.ready`, or if the node has not joined, see [the start hangs](troubleshooting/start-and-exit.md#the-start-hangs).',
    reasons: {
      busy: {
        cause: 'Another call had the lock or job key.',
        retry: 'Safe: your callback did not run.',
        next: '[Find the holder](troubleshooting/locks.md#a-lock-times-out), or raise `timeoutMs`.',
      },
      silent: {
        cause: 'Too few members answered the vote in time.',
        retry: 'Safe: your callback did not run.',
        next: 'Look for blocked or unreachable members.',
      },
      lost: {
        cause: 'The lease or `ttlMs` ended while your callback ran.',
        retry: 'Only if idempotent: it ran, perhaps beside the next holder.',
        next: 'Stop when `signal` aborts. Raise `ttlMs`, or find out why the [lease](guarantees/locks.md#leases) was not renewed.',
      },
      unconfirmed: {
        cause:
          'Too few members confirmed a write or broadcast in time, the writes of a lock, or the data of a node that called `leave()`. A member that is [cut off](guarantees/partitions.md#a-member-that-is-cut-off) gets it for a broadcast that no other has.',
        retry:
          'Only if idempotent: the call has taken effect on this node, and spreads for as long as the node runs.',
        next: 'Look for [members that lack the value](troubleshooting/values.md).',
      },
      unserved: {
        cause: 'The request was never sent, or it still waited for its shard key or its turn.',
        retry: 'Safe: no handler has got it, and none will.',
        next: 'The message says what it waited for. Repeat it, or raise `timeoutMs`.',
      },
      overloaded: {
        cause:
          'Load shedding: the receiver expected to miss the deadline of the request, or has lacked earlier writes of the caller for 10 s.',
        retry: 'Safe after a pause: the handler did not run.',
        next: 'Send less, or add members with [that handler](troubleshooting/requests.md#an-overloaded-handler).',
      },
    },
  },
  HEARSAY_NOT_TAKEN: {
    cause: 'Another member did not accept a message, or did not answer a request.',
    retry: 'It depends on the `reason`.',
    next: 'Read the `reason`. `sendAll`, `query` and `publish` with receipts do not reject: they list this error in `failed`.',
    reasons: {
      'no-listener': {
        cause: 'No listener or handler has this name.',
        retry: NOT_DELIVERED,
        next: 'Check the name. Deploy a new handler before its callers.',
      },
      release: {
        cause: 'The member runs another program, such as Serf.',
        retry: NOT_DELIVERED,
        next: 'Send it only to members that run hearsay.',
      },
      invalid: {
        cause: 'A codec or schema refused the message.',
        retry: 'It fails again. Listeners with another schema may have received it.',
        next: 'Compare the schemas of both members.',
      },
      failed: {
        cause: 'The handler threw, or its answer was invalid or too large.',
        retry: 'Only if idempotent: the handler ran.',
        next: "Read `cause`, which has the `message` and `code` of the handler's error.",
      },
      restarted: {
        cause: 'The member is a new process, or has given this one up.',
        retry: PERHAPS_DELIVERED,
        next: 'Nothing, if you restarted it. Otherwise read its log.',
      },
      unreachable: {
        cause: 'Its port refuses connections, or none worked for 10 to 15 s.',
        retry: PERHAPS_DELIVERED,
        next: 'Unless it has just ended, open its gossip port for TCP.',
      },
      gone: {
        cause: 'The member has failed or left.',
        retry: PERHAPS_DELIVERED,
        next: 'Use `request({})`, which chooses a living member.',
      },
    },
  },
  HEARSAY_NO_QUORUM: {
    cause: 'Too few members could vote on a call of `once` or `claim`.',
    retry: 'Safe: the job did not run here.',
    next: 'The message names the cause and the next step. [Outbound-only members](production/outbound-only.md) do not vote.',
    reasons: {
      silent: {
        cause:
          'This member reaches too few voters, a member runs an incompatible release, or fewer members live than `quorum` asks for.',
        next: 'Check the network and [the hosts of the voters](guarantees/partitions.md#when-half-of-the-voters-vanish).',
      },
    },
  },
  HEARSAY_JOB_FAILED: {
    cause: 'The job of this key has thrown in another call of `once`, which had no `wait`.',
    retry: 'It fails again until `ttlMs` is over, because the job key stays taken.',
    next: 'Read the log of the member that ran it. Pass `wait: true` on all members, so that another one repeats a failed job.',
  },
  HEARSAY_QUEUE_FULL: {
    cause:
      'Backpressure: too many messages wait to be sent, or too many calls of one kind are open.',
    retry:
      'Safe after a pause: nothing was sent or run. If the error is an entry of `failed`, that holds only for the member of that entry.',
    next: 'Await your calls, so that fewer are open at once. Look for a [slow member](troubleshooting/requests.md#a-slow-member). [Limits](limits.md) has the size of each queue.',
  },
  HEARSAY_LEFT: {
    cause: 'This node is leaving the cluster, or has left.',
    retry: 'Not on this node. A call that was already open may have had its effect.',
    next: 'End your loop or consumer at this error. In a [graceful shutdown](guide/graceful-shutdown.md), close your server before you call `leave()`.',
  },
  HEARSAY_CLOSED: {
    cause: 'The node or adapter was closed, by your code or after an internal error.',
    retry: 'Not on this node. A call that was already open may have had its effect.',
    next: 'Create a new node, or restart the process. If you did not close it, `node.closed` resolves with the cause.',
  },
  HEARSAY_CONFIG: {
    cause: 'An option or argument is wrong, or a value does not fit its codec or schema.',
    retry: 'It fails again until you correct the call.',
    next: 'Read the message and `problems`. The [API pages](api.md) have the range of each option.',
    reasons: {
      invalid: {
        cause: 'A codec or schema refused the value.',
        next: 'Correct the fields that `problems` names.',
      },
    },
  },
  HEARSAY_BIND_FAILED: {
    cause: 'The node could not open its UDP or TCP port.',
    retry: 'Safe: no node has started.',
    next: 'Read the `reason`, which is the error code of the operating system. These are the usual ones.',
    reasons: {
      EADDRINUSE: {
        cause: 'The address is already in use.',
        next: 'Stop the other process, or leave the port out of `bind`. The node then takes the first free one from 7946 to 7965.',
      },
      EADDRNOTAVAIL: {
        cause: 'The address does not belong to this machine.',
        next: 'Bind `0.0.0.0`. Behind NAT or in Docker, put the outer address into `advertise`.',
      },
      EACCES: {
        cause: 'The process may not open this port.',
        next: 'Choose another port, above 1023.',
      },
    },
  },
  HEARSAY_JOIN_FAILED: {
    cause: '`node.join()` or `hearsay join` reached no member.',
    retry: 'Safe. The option `join` retries by itself, and never throws this error.',
    next: 'Read `problems`, which covers each seed. See also [nodes do not see each other](troubleshooting/cannot-join.md).',
    reasons: {
      refused: {
        cause: 'No process listens on that port (`ECONNREFUSED`).',
        next: 'Start the seed, and check its `bind` and port.',
      },
      timeout: {
        cause: 'The seed or the name server did not answer.',
        next: 'Check that the host runs, and that the firewall allows TCP.',
      },
      unreachable: {
        cause: 'There is no route to the host.',
        next: 'Check the address and the network.',
      },
      silent: {
        cause: 'The seed closed the connection without an answer.',
        next: 'Give both the same `label` and `keyring`.',
      },
      key: { cause: 'Its answer cannot be decrypted.', next: 'Give both the same `keyring`.' },
      name: { cause: 'The DNS name has no address.', next: 'Check the name and its records.' },
      syntax: {
        cause: 'The text is not a seed.',
        next: 'Write `host`, `host:port`, `dns:name` or `srv:name`.',
      },
      self: { cause: 'The only seed is this node.', next: 'Name another member.' },
      garbage: {
        cause: 'The answer is not gossip.',
        next: 'Name the gossip port, not an HTTP port.',
      },
      version: { cause: 'The two share no protocol version.', next: 'Upgrade the other program.' },
      error: { cause: 'The seed answered with an error.', next: 'Read the message, and its log.' },
      reset: {
        cause: 'The connection was reset, or this process kept writing its request too late.',
        next: 'Try again. Check proxies on the way, and whether the event loop blocks for seconds.',
      },
      end: {
        cause: 'The connection ended early.',
        next: 'Try again, and read the log of the seed.',
      },
      limit: { cause: 'Too many connections are open.', next: 'Try again later.' },
    },
  },
  HEARSAY_NOT_READY: {
    cause: 'You read a shared value or an owner before the node had joined and had the values.',
    retry: 'Safe.',
    next: 'Await `node.ready()` first, or leave out `waitUntilReady: false`. For an agent, `hearsay doctor` says why it is not ready.',
  },
  HEARSAY_NO_SUCH_MEMBER: {
    cause: 'This node knows no member with that name.',
    retry: 'Safe: nothing was sent.',
    next: 'Take the name from `node.members()`.',
  },
  HEARSAY_MEMBER_ALIVE: {
    cause: 'You asked to remove a member that is alive.',
    retry: 'Safe, once the member has failed or left.',
    next: 'Stop that process first, or let it call `leave()`.',
  },
  HEARSAY_TOO_LARGE: {
    cause: 'A message, an event, tags, a map key or a value exceeds its maximum size.',
    retry: 'It fails again with the same data.',
    next: 'Store the data elsewhere, and send its id. See the limits of [messages](limits.md) and [shared values](state.md#limits).',
  },
  HEARSAY_NO_ROOM: {
    cause: 'Shared values, presence, subscriptions or job keys have reached a limit.',
    retry: 'Safe, once there is room.',
    next: 'The message names the limit. Delete [values](state.md#limits), end subscriptions, or give jobs and claims a shorter `ttlMs`.',
  },
  HEARSAY_CLOCK_AHEAD: {
    cause: 'Clock skew: the clocks of the members differ too much to order writes.',
    retry:
      'Correct the clock first. Then read the value before you repeat a write that is not idempotent.',
    next: '[Synchronise the clocks](state/consistency.md#clock-skew) with NTP.',
  },
  HEARSAY_NOT_SHARING: {
    cause: 'A node with the option `meta` cannot write shared values.',
    retry: 'It fails again on this node.',
    next: 'Use `tags` in place of `meta`.',
  },
  HEARSAY_DATA_DIR: {
    cause: 'The node cannot open its data folder, or read its store.',
    retry: 'Safe: no node has started.',
    next: 'Read the `reason`. With `dataDir`, each process needs [its own name and folder](state/persistence.md).',
    reasons: {
      'in-use': {
        cause: 'Another node has the folder.',
        next: 'Stop it. On a shared drive, wait 15 s.',
      },
      foreign: {
        cause: 'The folder belongs to another name or label.',
        next: 'Use that name and label, or another folder.',
      },
      'other-key': {
        cause: 'The store has the state of this label only under other encryption keys.',
        next: 'Give each cluster its own label, or [pass the state to the new key](state/postgresql.md#labels-and-keys).',
      },
      denied: {
        cause: 'The database refuses the login of the store, or its role lacks a right.',
        next: 'Correct the settings of the pool, or let an administrator run the statements in the message.',
      },
      damaged: {
        cause: 'A part of `hearsay.state` is unreadable, and no other member has its values.',
        next: 'Start such a member first, restore a backup, or [salvage the file](state/backup.md#salvage-a-damaged-file).',
      },
      newer: { cause: 'A later release wrote the file.', next: 'Run that release.' },
      unusable: {
        cause: 'The folder cannot be read or written.',
        next: 'Correct its permissions, or use another.',
      },
    },
  },
  HEARSAY_DISK_FAILED: {
    cause:
      "A write, `claim` or end of a job with `durability: 'fsync'`, or of a single member, did not reach the disk or the database. Or `leave()` of the last member could not store the rest.",
    retry:
      'Do not repeat a write: it is in memory and spreads, so a second `add` would count twice. Repeat a `claim`. The error of `once` says whether its job has run.',
    next: 'Repair the disk or the database. The node stores its values again by itself.',
    reasons: {
      'no-storage': {
        cause:
          'No member has a usable folder or a store, so nothing was written, and no job has run.',
        next: 'Choose [where to keep the values](state/persistence.md).',
      },
    },
  },
  HEARSAY_KEYS: {
    cause:
      'A change of encryption keys was refused: it could cut members off, or gossip is not encrypted.',
    retry: 'Safe: the refused step changed nothing.',
    next: 'Repair the members that `problems` names, and [rotate](production/key-rotation.md) again. Without a key, [turn encryption on](production/security.md#encrypt-a-running-cluster) first.',
  },
} satisfies Readonly<Record<string, ErrorRow>>
