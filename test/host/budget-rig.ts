// Gives the nodes of a virtual cluster one budget, as the nodes of a real process have.

import { onTestFinished } from 'vitest'
import { Budget, MESSAGE_LIMITS } from '../../src/host/index.ts'

/** Applies to the nodes that start from here to the end of the test. */
export function useBudget(bytesMax?: number): Budget {
  const budget = new Budget(bytesMax)
  Object.assign(MESSAGE_LIMITS, { budget })
  onTestFinished(() => void Reflect.deleteProperty(MESSAGE_LIMITS, 'budget'))
  return budget
}
