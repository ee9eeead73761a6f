// A member's part in a change of the term, and the consent that a proposer needs.

import { describe, expect, test } from 'vitest'
import {
  Acceptor,
  ATTEMPTS_MAX,
  hasConsent,
  openTerms,
} from '../../../../src/host/coordination/council/acceptor.ts'
import type { Term } from '../../../../src/host/coordination/council/term.ts'
import { among, ballot, seatOf, termOf } from './terms.ts'

/** A member of term 1 that has accepted these attempts. */
function memberWith(...attempts: readonly Term[]): Acceptor {
  const acceptor = new Acceptor()
  acceptor.adopt(termOf(1, 'abc'))
  for (const attempt of attempts) {
    acceptor.promise(attempt.id)
    acceptor.accept(attempt)
  }
  return acceptor
}

describe('a member', () => {
  test('promises only ids above its term and its last promise', () => {
    const acceptor = memberWith()
    const answers = [1, 3, 3, 2, 4].map((epoch) => acceptor.promise(ballot(epoch)))
    expect(answers).toEqual([false, true, false, false, true])
  })

  test('stops voting at a promise, until it has adopted that term or a later one', () => {
    const acceptor = memberWith()
    expect(acceptor.isChanging).toBe(false)
    acceptor.promise(ballot(3))
    acceptor.adopt(termOf(2, 'ab'))
    expect(acceptor.isChanging).toBe(true)
    acceptor.adopt(termOf(3, 'ab'))
    expect(acceptor.isChanging).toBe(false)
  })

  test('accepts only the term that it has promised last', () => {
    const acceptor = memberWith()
    acceptor.promise(ballot(2))
    acceptor.promise(ballot(3))
    expect([2, 4, 3].map((epoch) => acceptor.accept(termOf(epoch, 'ab')))).toEqual([
      false,
      false,
      true,
    ])
    expect(acceptor.attempts).toEqual([termOf(3, 'ab')])
  })

  test('confirms a late accept of the term that it has adopted, and records no attempt', () => {
    const acceptor = memberWith()
    acceptor.promise(ballot(2))
    acceptor.adopt(termOf(2, 'ab'))
    expect(acceptor.accept(termOf(2, 'ab'))).toBe(true)
    expect(acceptor.attempts).toEqual([])
  })

  test('keeps the latest attempt of each seating', () => {
    const { attempts } = memberWith(termOf(2, 'ab'), termOf(3, 'ba'), termOf(4, 'ab'))
    expect(attempts).toEqual([termOf(3, 'ba'), termOf(4, 'ab')])
  })

  test('keeps attempts of one seating apart if different rows break their ties', () => {
    const attempts = [
      termOf(2, 'ab'),
      { ...termOf(3, 'ab'), tie: 3 },
      { ...termOf(4, 'ab'), tie: 4 },
      { ...termOf(5, 'ab'), tie: 4, origin: ballot(5) },
    ]
    expect(memberWith(...attempts).attempts).toEqual(attempts)
  })

  test('drops the attempts up to an adopted term, and keeps later ones', () => {
    const acceptor = memberWith(termOf(2, 'a'), termOf(3, 'b'), termOf(4, 'c'))
    expect(acceptor.adopt(termOf(3, 'b'))).toBe(true)
    expect(acceptor.attempts).toEqual([termOf(4, 'c')])
  })

  test('never returns to an earlier term', () => {
    const acceptor = memberWith()
    expect([0, 1].map((epoch) => acceptor.adopt(termOf(epoch, 'a')))).toEqual([false, false])
    expect(acceptor.term).toEqual(termOf(1, 'abc'))
  })

  test('refuses a further seating at its limit of attempts, and forgets none', () => {
    const attemptOf = (at: number) => ({ ...termOf(at + 2, ''), seats: [seatOf(`m${at}`)] })
    const attempts = Array.from({ length: ATTEMPTS_MAX }, (_, at) => attemptOf(at))
    const acceptor = memberWith(...attempts)
    acceptor.promise(attemptOf(ATTEMPTS_MAX).id)
    expect(acceptor.accept(attemptOf(ATTEMPTS_MAX))).toBe(false)
    expect(acceptor.attempts).toEqual(attempts)
  })
})

describe('a proposer', () => {
  test('counts the latest term as open, and each later attempt once', () => {
    const standings = [
      { term: termOf(1, 'abc'), attempts: [termOf(2, 'a'), termOf(4, 'c')] },
      { term: termOf(3, 'b'), attempts: [termOf(4, 'c')] },
      { term: undefined, attempts: [] },
    ]
    expect(openTerms(standings)).toEqual([termOf(3, 'b'), termOf(4, 'c')])
  })

  test('needs a quorum of the term and of each attempt', () => {
    const standings = [memberWith(), memberWith(termOf(2, 'cd'))]
    const consents = ['ab', 'cd', 'abd', 'ac'].map((names) => hasConsent(standings, among(names)))
    expect(consents).toEqual([false, false, false, true])
  })

  test('has no consent without a term, even from all seats of an attempt', () => {
    expect(hasConsent([], among('a'))).toBe(false)
    expect(hasConsent([{ term: undefined, attempts: [termOf(1, 'a')] }], among('a'))).toBe(false)
  })
})
