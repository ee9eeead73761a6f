// Finds keys and tokens in the text of a user, so that no message quotes them.

import { withoutPasswords } from '../core/base/passwords.ts'
import { isHexKey } from '../host/base/key-text.ts'

export { type KeyReading, readKeyText } from '../host/base/key-text.ts'

/** Text that can be a key or token: both alphabets of base64, with padding. */
const RUN = /[\w+/-]{16,}={0,2}/g
/** Random text changes so often between letters and digits; names and paths change less often. */
const CHANGES_SHARE = 0.4

/** Replaces everything that looks like a key, token or password, for messages that quote a user's text. */
export function withoutKeys(text: string): string {
  return withoutPasswords(text).replace(RUN, (run) => (looksSecret(run) ? '<key>' : run))
}

/** Tells whether a text looks like a random key or token, or a part of one. */
export function looksSecret(run: string): boolean {
  if (/^(?:[\w+/-]{43}=|[\w+/-]{22}==)$/.test(run)) return true
  if (isHexKey(run)) return /\d/.test(run) && /[a-f]/i.test(run)
  if (run.length < 16 || !/[A-Z]/.test(run) || !/[a-z]/.test(run) || !/\d/.test(run)) return false
  let changes = 0
  for (let at = 1; at < run.length; at++) {
    const [one, other] = [classOf(run, at - 1), classOf(run, at)]
    // Do not count punctuation, since paths and names are words with punctuation between them.
    if (one !== other && one >= 0 && other >= 0) changes++
  }
  return changes >= run.length * CHANGES_SHARE
}

function classOf(text: string, at: number): number {
  const character = text.charAt(at)
  return [/[a-z]/, /[A-Z]/, /\d/].findIndex((one) => one.test(character))
}
