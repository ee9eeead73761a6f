// Assigns each finding of `doctor` to the page of the dashboard that has its details.

import type { Finding } from '../../agent/http/shapes.ts'

/** The subjects of the page Requests and jobs, with the names of their findings. */
const CHECKS_BY_SUBJECT = {
  jobs: ['job-error', 'jobs', 'lease', 'schedule', 'missed', 'skipped', 'unscheduled'],
  locks: ['locks', 'lock-wait', 'lock-ttl'],
  requests: ['request', 'handler', 'shedding'],
  listeners: ['listener', 'reader'],
  messages: ['schema', 'publish', 'send', 'gap', 'queue', 'links', 'paths', 'slow'],
}
const STATE_CHECKS = ['writes', 'acks', 'unreadable', 'merge', 'room']

/** Undefined for a finding that the page Requests and jobs does not cover. */
export function subjectOf({ check }: Finding): string | undefined {
  return Object.entries(CHECKS_BY_SUBJECT).find(([, checks]) => checks.includes(check))?.[0]
}

export const isAboutState = (finding: Finding): boolean =>
  isFault(finding) && STATE_CHECKS.includes(finding.check)

export function linkOf(finding: Finding): { readonly href: string; readonly title: string } {
  if (subjectOf(finding) !== undefined) return { href: '#activity', title: 'Requests and jobs' }
  if (STATE_CHECKS.includes(finding.check)) return { href: '#state', title: 'Shared values' }
  return { href: '#doctor', title: 'All checks' }
}

/** The finding `faults` is no fault itself: it says which members were checked. */
export const isCoverage = ({ check }: Finding): boolean => check === 'faults'

export const isFault = (finding: Finding): boolean =>
  finding.severity !== 'ok' && !isCoverage(finding)
