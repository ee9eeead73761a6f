// Writes a duration for people. `hearsay why` loads this file without the host.

import type { Millis } from '../../core/index.ts'

/** `4 ms`, `5.8 s`, `9 min`, `2 h`, `3 d`. */
export function spanText(spanMs: Millis): string {
  const ms = Math.max(0, spanMs)
  if (ms < 1_000) return `${Math.round(ms)} ms`
  if (ms < 60_000) return `${(ms / 1_000).toFixed(1)} s`
  if (ms < 3_600_000) return `${Math.floor(ms / 60_000)} min`
  if (ms < 86_400_000) return `${Math.floor(ms / 3_600_000)} h`
  return `${Math.floor(ms / 86_400_000)} d`
}
