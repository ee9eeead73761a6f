// What the State page says about the state of an agent: what needs attention first, or that all is
// well.

import { STATE_BYTES_HELD_MAX, STATE_KEYS_HELD_MAX } from '../../core/wire/state-limits.ts'
import { counted } from '../plurals.ts'
import type { StateStatsJson } from './api.ts'

export interface Notice {
  readonly text: string
  /** What an operator can do. */
  readonly next: string
}

/** From this share of a limit on, the page warns. */
const FULL = 0.8

/** All that needs attention, the most urgent first. */
export function noticesOf(stats: StateStatsJson): readonly Notice[] {
  const { name, unheardBy } = stats
  const notices: Notice[] = []
  if (unheardBy > 0) {
    notices.push({
      text: `${counted(unheardBy, 'member')} reject what ${name} writes: its clock is ahead of theirs.`,
      next: 'Synchronize the clock of its machine with NTP.',
    })
  }
  const share = Math.max(...shares(stats))
  if (share >= FULL) {
    notices.push({
      text: `${name} holds ${percentText(share)} of the state that fits.`,
      next: 'Delete keys, give them a time to live, or store references instead of data.',
    })
  }
  return notices
}

/**
 * The headline when nothing needs attention; `others` are the members that hold state, too. Confirmations
 * come only with anti-entropy, so a healthy member that keeps writing always lacks some.
 */
export function calmText({ name, keys, laggards }: StateStatsJson, others: number): string {
  if (keys === 0) return 'No member has stored anything yet.'
  if (others === 0) return `${name} is alone with its state.`
  if (laggards === 0) return `All members have what ${name} wrote.`
  return `${name} shares its state with ${counted(others, 'other member')}.`
}

/** The shares of the limits that are used, of keys and of bytes. */
export function shares({ keys, bytes }: StateStatsJson): readonly [number, number] {
  return [keys / STATE_KEYS_HELD_MAX, bytes / STATE_BYTES_HELD_MAX]
}

/** `0 %`, `under 1 %`, `12 %`. */
export function percentText(share: number): string {
  if (share > 0 && share < 0.01) return 'under 1 %'
  return `${Math.floor(share * 100)} %`
}

/** A number with spaces between its thousands. */
export function numberText(value: number): string {
  return String(value).replaceAll(/\B(?=(\d{3})+$)/g, '\u202f')
}
