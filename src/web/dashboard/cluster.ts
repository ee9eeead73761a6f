// The state of the cluster for this page. It is read again when the agent reports an event, and
// every few seconds. A hidden tab has no connection; a lost connection is opened again.

import { computed, signal } from '@preact/signals'
import { browserNowMs } from '../clock.ts'
import {
  type Health,
  health,
  type MemberJson,
  members,
  session,
  type ViewsJson,
  views,
} from './api.ts'
import { EventStream, type Rumor } from './event-stream.ts'
import { checkSession, needsToken } from './token.tsx'

const REFRESH_MS = 5000
/** How often ages and open suspicions are updated. */
const TICK_MS = 500
const VIEWS_MS = 15_000
/** Several events within this time cause only one refresh. */
const SETTLE_MS = 150
/** The page compares views again this long after the last change, once it has spread. */
const SPREAD_MS = 1500
/** Views differ while any news spreads, so the page shows a difference only if it finds one so often in a row. */
const DIFFERENCES_MIN = 3

const RUMORS_MAX = 50

export type Line = 'connecting' | 'live' | 'lost' | 'locked'

export const list = signal<readonly MemberJson[]>([])
/** The members that have not left. Each deployment adds to the others. */
export const present = computed(() => list.value.filter(({ status }) => status !== 'left'))
export const seenBy = signal('')
/** When the list was read, by this browser's clock. */
export const readAtMs = signal<number | undefined>(undefined)
/** The agent's Unix time minus this browser's. */
export const skewMs = signal(0)
export const line = signal<Line>('connecting')
export const own = signal<Health | undefined>(undefined)
export const agreement = signal<ViewsJson | undefined>(undefined)
/** The latest events of applications, the newest first. */
export const rumors = signal<readonly Rumor[]>([])
/** True if the agent no longer had some events when this page connected again. */
export const hasGap = signal(false)
/** Whether the agent lets pages change things. */
export const mayWrite = signal(false)
/** Counts events and refreshes, so that a page about one member reads its evidence again. */
export const changes = signal(0)
export const nowMs = signal(browserNowMs())

const stream = new EventStream({
  onChange: soon,
  onBreak: soon,
  onRumor: (rumor) => {
    const others = rumors.value.filter(({ id }) => id !== rumor.id)
    rumors.value = [rumor, ...others].slice(0, RUMORS_MAX)
  },
  onGap: () => {
    hasGap.value = true
    soon()
  },
})
let settling: number | undefined
let spreading: number | undefined
let differences = 0

/** Begins to follow the cluster, for as long as the page is open. */
export function follow(): void {
  setInterval(() => {
    nowMs.value = browserNowMs()
  }, TICK_MS)
  setInterval(refresh, REFRESH_MS)
  setInterval(compare, VIEWS_MS)
  document.addEventListener('visibilitychange', () => (document.hidden ? stream.close() : look()))
  look()
}

/** Opens the stream and reads what it does not tell. A tab that was opened hidden waits. */
export function look(): void {
  if (document.hidden) return
  stream.open()
  refresh()
  compare()
}

function soon(): void {
  clearTimeout(settling)
  settling = setTimeout(refresh, SETTLE_MS)
  compareSoon()
}

function compareSoon(): void {
  clearTimeout(spreading)
  spreading = setTimeout(compare, SPREAD_MS)
}

async function refresh(): Promise<void> {
  if (document.hidden) return
  try {
    const [answer, state, rights] = await Promise.all([members(), health(), session()])
    mayWrite.value = rights.mayWrite
    list.value = answer.members
    seenBy.value = answer.seenBy
    own.value = state
    readAtMs.value = browserNowMs()
    skewMs.value = Date.parse(answer.at) - browserNowMs()
    line.value = 'live'
    if (stream.isRefused) stream.open()
    changes.value++
  } catch (error) {
    if (needsToken(error)) await lock()
    else line.value = 'lost'
  }
}

/** Another process may answer now, so the members of the former one are dropped. */
async function lock(): Promise<void> {
  await checkSession()
  list.value = []
  readAtMs.value = undefined
  line.value = 'locked'
}

async function compare(): Promise<void> {
  if (document.hidden) return
  try {
    const found = await views()
    differences = found.groups.length > 1 ? differences + 1 : 0
    const isInDoubt = differences > 0 && differences < DIFFERENCES_MIN
    agreement.value = isInDoubt ? undefined : found
    if (isInDoubt) compareSoon()
  } catch {
    // The page says that the agent does not answer; old answers of others would mislead.
    agreement.value = undefined
  }
}
