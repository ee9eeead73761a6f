// Saves or deletes a key of a shared map. Each write names the value that the user saw, and the agent
// refuses it if the key has another one. The user then sees that value, and decides.

import { spanText } from '../case/case-summary.ts'
import { ApiError, EFFECT_MS, get, request } from '../dashboard/api.ts'
import { confirm } from '../dashboard/question.tsx'
import { withToken } from '../dashboard/token.tsx'
import { pathOf, type SharedKeyJson } from './api.ts'
import type { Draft } from './drafts.ts'
import { ValueText } from './value-text.tsx'

type Query = Readonly<Record<string, string | number>>

const DELETE = 'Delete everywhere'

export async function save({ seen, text: typed }: Draft): Promise<void> {
  // A text field turns every line end into \n.
  const hasOnlyCrLf = /\r\n/.test(seen.text ?? '') && !/(?<!\r)\n/.test(seen.text ?? '')
  const text = hasOnlyCrLf ? typed.replaceAll('\n', '\r\n') : typed
  // Only a reader knows whether `123` is JSON or text.
  const check = isJson(seen.text ?? '') && !isJson(text) ? 'required' : 'true'
  let query: Query = { check, replaces: seen.hash }
  for (;;) {
    const refusal = await write('PUT', seen, query, text)
    if (refusal === undefined) return
    if (refusal === 'unchecked') {
      await confirm('Save text that is not JSON?', <p>{UNCHECKED}</p>, 'Save as text')
      query = { ...query, check: 'true' }
      continue
    }
    const present = await presentOf(seen)
    // An earlier attempt, whose answer was lost, may have saved it.
    if (present?.text === text) return
    const agreed = await (present ? askToReplace(present, 'Overwrite') : askToCreate(seen))
    query = { check: query.check ?? check, ...agreed }
  }
}

export async function remove(seen: SharedKeyJson): Promise<void> {
  const details = (
    <>
      <p>All members lose this value of the map {seen.map}. This cannot be undone.</p>
      <ValueText entry={seen} />
    </>
  )
  await confirm(`Delete ${seen.key}?`, details, DELETE)
  let query: Query = { replaces: seen.hash }
  while ((await write('DELETE', seen, query)) !== undefined) {
    const present = await presentOf(seen)
    if (present === undefined) return
    query = await askToReplace(present, DELETE)
  }
}

const UNCHECKED =
  'The present value is valid JSON, and no running application has opened this map to check yours. A map with the default codec could not read it; one with codecs.text() can.'

/** Returns the code of a refusal that the user can overrule; throws all others. */
async function write(method: string, { map, key }: SharedKeyJson, query: Query, text?: string) {
  try {
    await withToken(() =>
      request(method, pathOf(['maps', map, key], query), { text, timeoutMs: EFFECT_MS }),
    )
    return undefined
  } catch (error) {
    if (error instanceof ApiError && ['changed', 'unchecked'].includes(error.code))
      return error.code
    throw error
  }
}

async function presentOf({ map, key }: SharedKeyJson): Promise<SharedKeyJson | undefined> {
  try {
    return await get<SharedKeyJson>(pathOf(['maps', map, key]))
  } catch (error) {
    if (error instanceof ApiError && error.code === 'no-such-key') return undefined
    throw error
  }
}

async function askToReplace(present: SharedKeyJson, action: string): Promise<Query> {
  const details = (
    <>
      <p>Its value is now:</p>
      <ValueText entry={present} />
    </>
  )
  await confirm(`${present.writer} has changed ${present.key} in the meantime.`, details, action)
  return { replaces: present.hash }
}

/** The new key gets the time to live and the lease that the old one had. */
async function askToCreate({ key, written, expires, lease }: SharedKeyJson): Promise<Query> {
  const ttlMs = expires && Math.max(1, Date.parse(expires) - Date.parse(written))
  const details = (
    <p>
      Saving creates it again with your value.
      {ttlMs && ` It will expire after ${spanText(ttlMs)}.`}
      {lease && ' It will last only as long as this member runs.'}
    </p>
  )
  await confirm(`${key} was deleted, or has expired.`, details, 'Create it again')
  return { replaces: 'none', lease: String(lease), ...(ttlMs && { ttlMs }) }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
