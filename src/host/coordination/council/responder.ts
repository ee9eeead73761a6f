// Answers the questions of messages.ts, from other members and from this node itself. Each answer reports the whole
// standing of this node, so a proposer needs no further question to judge it.

import type { Millis } from '../../../core/index.ts'
import type { Records } from './envoy.ts'
import { ABSENT_MAX, type Answer, type Question } from './messages.ts'
import { OWN_VERSION } from './release-check.ts'
import type { ReviewParts } from './review.ts'
import type { Reviewer } from './reviewer.ts'

export interface ResponderParts extends ReviewParts {
  readonly records: Records & { readonly keepOwnRuns: () => void }
  readonly reviewer: Reviewer
  readonly startMs: Millis
  readonly isFenced: () => boolean
  readonly hasLostTie: () => boolean
  /** Whether a running cluster may be searching for this node. */
  readonly mayBeSought: () => boolean
  /** This node helps to found a council, and no member knows an earlier one. */
  readonly onColdStart: () => void
}

export function answer(parts: ResponderParts, question: Question): Answer {
  const { acceptor, attendance, host, records, witness } = parts
  const agrees = apply(parts, question)
  const { term, attempts, promised } = acceptor
  const silent = term === undefined || witness.isOverruled ? attendance.silent : []
  return {
    term,
    attempts,
    promised,
    agrees,
    protocol: OWN_VERSION,
    process: host.processId,
    ageMs: host.clock.now() - parts.startMs,
    declines: parts.reviewer.state === 'leaving' || host.roster.isLeafAmongOthers,
    isFenced: parts.isFenced(),
    hasLostTie: parts.hasLostTie(),
    isSettling: parts.reviewer.isSettling,
    hasStore: witness.hasStore,
    isSought: parts.mayBeSought(),
    source: parts.listing.source,
    absent: silent.slice(0, ABSENT_MAX).map(({ name, address }) => ({ name, address })),
    version: records.version,
    token: parts.tokens.highest,
    page: question.op === 'pull' ? records.page(question.since) : undefined,
  }
}

/** Returns false if this node refuses a promise or a term. */
function apply(parts: ResponderParts, question: Question): boolean {
  const { acceptor, records, reviewer, tokens } = parts
  if (question.op === 'push') records.merge(question)
  if (question.op === 'poll' && question.doubts) reviewer.takeDoubt()
  if (question.op === 'accept') {
    tokens.raise(question.token)
    return acceptor.accept(question.next)
  }
  if (question.op !== 'promise') return true
  if (!acceptor.promise(question.id)) return false
  // If all seats have ended, only the holders still know their leases.
  records.keepOwnRuns()
  // Each question carries the term of its sender, so the proposer has none either.
  if (acceptor.term === undefined) parts.onColdStart()
  reviewer.promised()
  return true
}
