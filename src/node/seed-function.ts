// Calls the function that an application has given as `join`, with a time limit, and checks its result.

import { withoutPasswords } from '../core/base/passwords.ts'
import { namedMessageOf } from '../host/base/thrown.ts'
import { type FindSeeds, show } from '../host/index.ts'

/** Stands for the function in lists of seeds. No host has such a name. */
export const FUNCTION_SEED = 'join()'

/** Rejects with an error whose message names the cause. */
export async function callSeedFunction(
  find: FindSeeds,
  timeoutMs: number,
): Promise<readonly unknown[]> {
  const late = new AbortController()
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error(`no result within ${timeoutMs} ms`))
      late.abort()
    }, timeoutMs).unref()
  })
  try {
    const seeds: unknown = await Promise.race([find({ signal: late.signal }), timeout])
    if (Array.isArray(seeds)) return seeds
    throw new Error(`a list of strings expected, got ${show(seeds)}`)
  } catch (cause) {
    // The code of the application's error must not count as an answer of the DNS.
    throw new Error(`the function has failed: ${withoutPasswords(namedMessageOf(cause))}`, {
      cause,
    })
  } finally {
    clearTimeout(timer)
  }
}
