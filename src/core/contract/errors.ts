// The error class of the library: a stable code, a message with the next step, and a cause.

/** Stable codes; the message may change, the code never does. */
export type HearsayErrorCode =
  | 'HEARSAY_CONFIG' // options or arguments are wrong, or a value does not fit its codec or schema
  | 'HEARSAY_BIND_FAILED' // the UDP or TCP port could not be opened
  | 'HEARSAY_JOIN_FAILED' // none of the addresses could be joined
  | 'HEARSAY_TOO_LARGE' // tags, an event, a message, a key or a value exceed their size limit
  | 'HEARSAY_NO_SUCH_MEMBER' // no member has this name
  | 'HEARSAY_MEMBER_ALIVE' // asked to remove a member that is alive
  | 'HEARSAY_LEFT' // the node has left or is leaving the cluster
  | 'HEARSAY_CLOSED' // the node has been closed
  | 'HEARSAY_TIMEOUT' // it took longer than `timeoutMs`, or a job or lock has lost its key
  | 'HEARSAY_NO_ROOM' // shared state, presence, subscriptions or the keys of jobs have reached a limit; the message says which
  | 'HEARSAY_TOO_MANY_DELETED' // only in release 0.1.0: too many deletions waited for other members
  | 'HEARSAY_CLOCK_AHEAD' // a clock is wrong: this machine's, or the one that orders shared writes
  | 'HEARSAY_NOT_SHARING' // a node with raw meta cannot share state
  | 'HEARSAY_DATA_DIR' // the folder for state is in use, belongs to another node, is damaged or unusable
  | 'HEARSAY_DISK_FAILED' // the write is shared, but could not be kept on disk
  | 'HEARSAY_KEYS' // encryption keys stay as they are: the step would cut members off, or gossip is not encrypted
  | 'HEARSAY_NOT_TAKEN' // the other member did not take a message; `reason` says why
  | 'HEARSAY_QUEUE_FULL' // too many messages wait to be sent, or too many calls wait for locks or jobs; try again
  | 'HEARSAY_NO_QUORUM' // too few members could vote on a job, so it did not run here
  | 'HEARSAY_JOB_FAILED' // the awaited job threw on another member, and its key stays taken

/** The details of an error besides its code and message. */
export interface HearsayErrorDetails {
  readonly cause?: unknown
  /** A narrower reason within the code, e.g. `version` or `refused` for a failed join. */
  readonly reason?: string
  /** One entry for each problem, for errors that collect several. */
  readonly problems?: readonly string[]
}

/** Marks the errors of every copy of this file. Jest loads two: for `import` and for `require`. */
const BRAND = Symbol.for('hearsay.error')

/** Every error of the library: a stable `code`, a message with the next step, and a `cause`. */
export class HearsayError extends Error {
  /** Identifies the error; never changes. */
  readonly code: HearsayErrorCode
  /** A narrower reason within the code, if there is one. */
  readonly reason: string | undefined
  /** One entry for each problem, where an error has several. */
  readonly problems: readonly string[]

  static {
    Object.defineProperty(HearsayError.prototype, BRAND, { value: true })
    Object.defineProperty(HearsayError, Symbol.hasInstance, { value: hasInstance })
  }

  constructor(code: HearsayErrorCode, message: string, details: HearsayErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause })
    this.name = 'HearsayError'
    this.code = code
    this.reason = details.reason
    this.problems = details.problems ?? []
  }
}

/** Subclasses inherit this function, and keep the usual rule. */
function hasInstance(this: unknown, value: unknown): boolean {
  if (this === HearsayError) return BRAND in Object(value)
  return Function.prototype[Symbol.hasInstance].call(this, value)
}
