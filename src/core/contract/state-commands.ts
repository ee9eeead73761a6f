// The commands by which the host writes replicated state, and waits for it.

import type { CustomRules, SlotOp } from '../state/lattices/index.ts'
import type { MarkScope, WriteMark } from './state-io.ts'

/** The number of members that must hold a write, including ourselves, and the time limit. */
export interface Quorum {
  /**
   * `second`: two, or this node while it is alone. `majority`: more than half of the members that hold state,
   * or the newer of two equal halves. `all`: the living ones.
   */
  readonly needed: number | 'second' | 'majority' | 'all'
  readonly timeoutMs: number
}

/** So many members, enough to form a majority with us, all living ones, or a named one. */
type SyncPeers = number | 'majority' | 'all' | { readonly name: string }

/** A request about own keys or shared values. */
export type StateCommand =
  /** Sets a key of our own; outcome `ok`, `too-large`, `no-room`, `unannounced`, `leaving`. */
  | {
      readonly kind: 'state-set'
      readonly key: string
      readonly value: Uint8Array
      /** Its time to live; without it, the key does not expire. */
      readonly ttlMs?: number | undefined
      /** Waits for acknowledgements: outcome `acknowledged` in place of `ok`. */
      readonly acks?: Quorum | undefined
    }
  /** Deletes a key of our own, if it exists; outcomes as above. */
  | { readonly kind: 'state-delete'; readonly key: string; readonly acks?: Quorum | undefined }
  /**
   * Applies an operation to a key of a shared map; outcome `ok`, `too-large`, `too-many`,
   * `no-room`, `clock-ahead`, `unannounced`, `leaving`.
   */
  | {
      readonly kind: 'state-put'
      /** At least one character, none of them NUL. */
      readonly map: string
      /** May be empty. At most 256 bytes together with map and kind. */
      readonly key: string
      readonly op: SlotOp
      /** Limits a deletion to the slots that are these writes. */
      readonly only?: readonly WriteMark[] | undefined
      readonly acks?: Quorum | undefined
    }
  /** Compares state with other members until we hold all that they held. Outcome `synced`, also after a timeout. */
  | { readonly kind: 'state-sync'; readonly peers: SyncPeers; readonly timeoutMs: number }
  /** Waits for the writes of a mark that `from` has brought; outcome `ok`, `timeout`, or `full` if they are refused here. */
  | {
      readonly kind: 'state-await'
      readonly mark: WriteMark
      readonly from: string
      readonly timeoutMs: number
    }
  /** Sends these writes now; outcome `ok`. */
  | { readonly kind: 'state-flush'; readonly scope: MarkScope }
  /**
   * A caller waits for the unsent writes. With `isInTurn`, it made them as soon as its last call had ended.
   * With `isAlone`, no other caller writes, so they leave in this step. Outcome `ok`.
   */
  | { readonly kind: 'state-hurry'; readonly isInTurn: boolean; readonly isAlone?: boolean }
  /** Begins to hand over the writes made so far, as `leave` does, but admits further ones. Outcome `ok`, at once. */
  | { readonly kind: 'state-hand-over'; readonly timeoutMs: number }
  /** Sets the rules by which custom values of this map are merged; outcome `ok`. */
  | { readonly kind: 'state-define'; readonly map: string; readonly rules: CustomRules }
