// Keeps the timers of a node apart from the application around it. Their errors end the node instead
// of the process, and they never run in the async context of the call that happened to set them.

import type { BindContext } from './base/async/listeners.ts'
import type { Clock } from './base/clock.ts'

export function guardedClock(
  clock: Clock,
  onError: (error: unknown) => void,
  bindContext?: BindContext,
): Clock {
  const caught = (callback: () => void) => {
    try {
      callback()
    } catch (error) {
      onError(error)
    }
  }
  const run = bindContext?.(caught) ?? caught
  return {
    now: () => clock.now(),
    wallOffset: () => clock.wallOffset(),
    seed: () => clock.seed(),
    alarm: (ring) => clock.alarm(() => run(ring)),
    soon: (callback) => clock.soon(() => run(callback)),
  }
}
