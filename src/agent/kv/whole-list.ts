// The lists of `kv` are whole. If the agent has left items out, every format says so.

import { type Exit, exits } from '../contract.ts'
import { LIST_MAX } from '../http/state-shapes.ts'
import type { Printer } from '../terminal/printer.ts'

/** Asks for as much as one answer holds. Pages would skip items if others were deleted meanwhile. */
export const WHOLE = { limit: String(LIST_MAX) } as const

/** Call this after the list is printed. `next` says how to get the `more` items that it lacks. */
export function exitOfList(print: Printer, more: number, next: string): Exit {
  if (more === 0) return exits.done
  print.talk(`the list lacks ${more} more, since an answer holds at most ${LIST_MAX}; ${next}`)
  return exits.partly
}
