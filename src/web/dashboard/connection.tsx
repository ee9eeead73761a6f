// Says which agent's view the page shows, and announces when the connection to it is lost or back.

import { useSignal, useSignalEffect } from '@preact/signals'
import { agoText } from '../case/case-summary.ts'
import { line, nowMs, readAtMs, seenBy } from './cluster.ts'

const STALE_MS = 12_000

export function SeenBy() {
  return <span class="faint">{seenByText()}</span>
}

function seenByText(): string {
  if (line.value === 'connecting') return 'asking the agent …'
  if (readAtMs.value === undefined) return 'not connected'
  const ageMs = nowMs.value - readAtMs.value
  if (line.value === 'live' && ageMs <= STALE_MS) return `as seen by ${seenBy}, live`
  return `as seen by ${seenBy} ${agoText(ageMs)}`
}

/** The text has no age in it, since a screen reader would repeat it at each change. */
export function ConnectionNotice() {
  const wasLost = useSignal(false)
  useSignalEffect(() => {
    if (line.value === 'lost') wasLost.value = true
  })
  return (
    <div class="connection" role="alert">
      {line.value === 'lost' && <p class="lost">{lostText()}</p>}
      {line.value === 'live' && wasLost.value && <p class="spoken">Connected again.</p>}
    </div>
  )
}

function lostText(): string {
  const next = 'Check that it runs; this page keeps trying.'
  if (readAtMs.value === undefined) return `No connection to the agent. ${next}`
  const time = new Date(readAtMs.value).toLocaleTimeString()
  return `No connection to ${seenBy}: what you see is from ${time}. ${next}`
}
