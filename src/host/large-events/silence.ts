// Tells a holder of a payload that is only slow from one that is lost. A slow one sends parts of the
// payload, or confirms a ping.

import type { Millis } from '../../core/index.ts'
import { IGNORED, waitAtMost } from '../async/waiting.ts'
import type { Clock } from '../base/clock.ts'
import type { Links } from '../links/links.ts'
import { EMPTY_PARCEL } from '../links/parcel.ts'

/** The usual time after which a holder counts as silent. */
export const SILENT_MS = 2000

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
  const halfMs = silentMs / 2
  let timeoutMs = halfMs
  let isPinged = false
  while ((await waitAtMost(clock, { timeoutMs }, ended)) !== true) {
    const leftMs = Math.floor(halfMs - links.silentMs(name))
    if (leftMs <= 0 && isPinged) return 'silent'
    isPinged = leftMs <= 0
    if (isPinged) links.send(name, EMPTY_PARCEL, IGNORED, 'control')
    timeoutMs = isPinged ? halfMs : leftMs
  }
  return 'ended'
}
