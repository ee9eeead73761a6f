// Exponential back-off. Callers count their retries, and add jitter where they need it.

export const BACK_OFF_MS_MIN = 1000
export const BACK_OFF_MS_MAX = 30_000

/** The pause after this many earlier pauses. It doubles each time. */
export function backOffMs(
  retries: number,
  minMs = BACK_OFF_MS_MIN,
  maxMs = BACK_OFF_MS_MAX,
): number {
  return Math.min(maxMs, minMs * 2 ** retries)
}
