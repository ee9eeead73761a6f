// Checks the arguments of an adapter when it is set up, since its first run may come hours later.

import { messageOf } from '../host/base/thrown.ts'
import { warn } from './warn.ts'

/** Warns of the error that `check` throws. A program with such an argument may work until the first run, so it goes on. */
export function warnOfArguments(adapter: string, check: () => void): void {
  try {
    check()
  } catch (error) {
    warn(`${adapter} has a wrong argument`, error, messageOf(error))
  }
}
