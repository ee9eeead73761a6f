// The sizes of the tables and queues that hold messages. Tests on a virtual cluster can lower them.

/** The sizes of a node's tables and queues for messages. */
export interface MessageLimits {
  /** Messages that may wait for one member, or for the join. Default 100,000. */
  readonly waitingMessages: number
  /** Bytes that may wait for one member, or for the join. Default 64 MiB. */
  readonly waitingBytes: number
  /** Topics that a node may subscribe to. Default 1,000,000. */
  readonly topics: number
  /** Bytes of its own large events that a node keeps, and as many of other members. Default 64 MiB. */
  readonly payloadBytes: number
  /** Large events that a node tries to fetch at one time. Default 65,536. */
  readonly missingPayloads: number
}

export const MESSAGE_LIMITS: MessageLimits = {
  waitingMessages: 100_000,
  waitingBytes: 64 * 1_048_576,
  topics: 1_000_000,
  payloadBytes: 64 * 1_048_576,
  missingPayloads: 65_536,
}
