// An edit passes the output of a schema back as its input. This file puts the stored form in the place
// of each unchanged part that the schema would transform a second time.

import { isFields, looksSame, partOf } from '../messaging/schemas/plain-data.ts'
import { REFUSED, type Read } from '../messaging/schemas/schema-defaults.ts'
import { below, originsOf, type Present } from './unknown-fields.ts'

/** Returns `edited` itself if a stored form now reads differently, as it may in another variant of a union. */
export function withStoredForms(edited: unknown, present: Present, validate: Read): unknown {
  const output = validate(edited)
  const input = restored(edited, output, present)
  if (looksSame(input, edited)) return edited
  const result = validate(input)
  return result !== REFUSED && readsAsOneOf(input, result, [edited, output]) ? input : edited
}

function restored(edited: unknown, output: unknown, present: Present): unknown {
  const { known, seen } = present
  if (looksSame(edited, output)) return edited
  if (looksSame(edited, seen)) return known
  if (Array.isArray(edited) && Array.isArray(seen) && Array.isArray(known)) {
    return originsOf(edited, seen).map((origin, at) =>
      origin === undefined
        ? edited[at]
        : restored(edited[at], partOf(output, `${at}`), below(present, `${origin}`)),
    )
  }
  if (!isFields(edited) || !isFields(known)) return edited
  const entries = Object.entries(edited).map(([key, part]) => [
    key,
    restored(part, partOf(output, key), below(present, key)),
  ])
  return Object.fromEntries(entries.filter(([, part]) => part !== undefined))
}

/** Whether each part of the input has the result that one of the wanted values has in its place. */
function readsAsOneOf(input: unknown, result: unknown, wanted: readonly unknown[]): boolean {
  if (wanted.some((one) => looksSame(result, one))) return true
  if (typeof result !== 'object' || !(isFields(input) || Array.isArray(input))) return false
  return Object.entries(input).every(([key, part]) =>
    readsAsOneOf(
      part,
      partOf(result, key),
      wanted.map((one) => partOf(one, key)),
    ),
  )
}
