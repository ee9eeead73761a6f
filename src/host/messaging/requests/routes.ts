// What a keyed request tells the member that receives it, and the answer of a member that turns it away.

import type { RequestTarget } from '../../api/messages-api.ts'
import { isObject } from '../../base/texts.ts'

export type Tags = RequestTarget['tags']

/** Usually empty. */
export interface Note {
  /** Sorted by their keys. */
  readonly tags?: Tags
  /** The members that have turned the request away, since the key is not theirs. */
  readonly passed?: readonly string[] | undefined
  /** The member that takes itself for the owner, and has found the lease at the receiver. */
  readonly wantedBy?: string | undefined
  /** The caller cannot reach the owner. The receiver stands in for it unless it has the lease, or relays the request. */
  readonly detour?: 'stand-in' | 'relay' | undefined
  /** The member for which the caller relays the request. */
  readonly origin?: string | undefined
}

/**
 * Why a member has turned a request away, and whom to ask instead. `held`: that member has the lease. `ranked`: that
 * member is the owner in its view. `declined`: it does not offer the handler, or cannot relay.
 */
export interface Move {
  readonly why: 'held' | 'ranked' | 'declined'
  readonly to?: string | undefined
}

const EMPTY: Note = {}

/** Undefined if there are none. */
export function sortedTags(tags: Tags): Tags {
  if (tags === undefined) return undefined
  const entries = Object.entries(tags).sort(([one], [other]) => (one < other ? -1 : 1))
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

export function writeNote(note: Note): string {
  const text = JSON.stringify(note)
  return text === '{}' ? '' : text
}

/** Ignores fields that it does not understand. */
export function readNote(text: string): Note {
  if (text === '') return EMPTY
  const { tags, passed, wantedBy, detour, origin } = fieldsIn(text)
  return {
    tags: isObject(tags) ? sortedTags(tags as Tags) : undefined,
    passed: Array.isArray(passed) ? passed : undefined,
    wantedBy: nameIn(wantedBy),
    detour: detour === 'stand-in' || detour === 'relay' ? detour : undefined,
    origin: nameIn(origin),
  }
}

export function readMove(text: string): Move {
  const { why, to } = fieldsIn(text)
  return { why: why === 'held' || why === 'ranked' ? why : 'declined', to: nameIn(to) }
}

const nameIn = (value: unknown) => (typeof value === 'string' ? value : undefined)

function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return {}
  }
}
