// Tells a holder of a payload that is only slow from one that is lost. A slow one sends parts of the
// payload, or confirms a ping.

import type { Millis } from '../../../core/index.ts'
import { IGNORED, waitAtMost } from '../../base/async/waiting.ts'
import type { Clock } from '../../base/clock.ts'
import type { Links } from '../../network/links/links.ts'
import { EMPTY_PARCEL } from '../../network/links/parcel.ts'

/** The usual time after which a holder counts as silent. */
export const SILENT_MS = 2000

/** The later messages of a publisher wait behind an awaited payload, so a second copy costs less than a wait. */
export const AWAITED_SILENT_MS = 400

export interface SilenceParts {
  readonly clock: Clock
  readonly links: Links
}

/** Waits for some work for as long as bytes arrive from a member. The work goes on in any case. */
export async function unlessSilent(
  { clock, links }: SilenceParts,
  { name, silentMs }: { readonly name: string; readonly silentMs: Millis },
  work: Promise<void>,
): Promise<'ended' | 'silent'> {
  const ended = work.then(() => true)
  const endsWithin = async (timeoutMs: Millis) =>
    (await waitAtMost(clock, { timeoutMs }, ended)) === true
  const halfMs = silentMs / 2
  const startMs = clock.now()
  const lateMs = 2 * links.paths.lateAfterMs(name)
  // If several members are late, all may be overloaded, and further copies would make that worse.
  if (
    silentMs <= AWAITED_SILENT_MS &&
    2 * lateMs < halfMs &&
    Number.isFinite(links.silentMs(name))
  ) {
    if (await endsWithin(lateMs)) return 'ended'
    if (!links.paths.isLate(name)) links.ping(name)
    if (await endsWithin(lateMs)) return 'ended'
    if (links.paths.lateness.hasOnly(name) && links.silentMs(name) >= lateMs) return 'silent'
  }
  let timeoutMs = Math.max(1, startMs + halfMs - clock.now())
  let isPinged = false
  while (!(await endsWithin(timeoutMs))) {
    const leftMs = Math.floor(halfMs - links.silentMs(name))
    if (leftMs <= 0 && isPinged) return 'silent'
    isPinged = leftMs <= 0
    if (isPinged) links.send(name, EMPTY_PARCEL, IGNORED, 'control')
    timeoutMs = isPinged ? halfMs : leftMs
  }
  return 'ended'
}
