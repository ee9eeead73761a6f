// What a member accepts from others about the council.

import { describe, expect, test } from 'vitest'
import { ATTEMPTS_MAX } from '../../../../src/host/coordination/council/acceptor.ts'
import {
  ABSENT_MAX,
  type Answer,
  PAGE_ROWS_MAX,
  type Question,
  readAnswer,
  readQuestion,
} from '../../../../src/host/coordination/council/messages.ts'
import { ballot, seatOf, termOf } from './terms.ts'

const WRONG = /message of another member/
const term = { ...termOf(1, ''), seats: [{ ...seatOf('a'), listedBy: 'name' }, seatOf('b')] }
const answer: Answer = {
  term,
  attempts: [termOf(2, 'b')],
  protocol: 17,
  process: 'a',
  ageMs: 1.5,
  promised: ballot(2),
  agrees: true,
  declines: true,
  isFenced: true,
  hasLostTie: true,
  isSettling: true,
  hasStore: true,
  read: 3,
  isSought: true,
  source: 'name',
  absent: [{ name: 'c', address: 'c:7946' }],
  version: 3,
  token: 1_800_000_000_000_000,
  page: { rows: [{ key: 'k' }], version: 3 },
}

describe('a question', () => {
  test.each<Question>([
    { op: 'poll', doubts: true },
    { op: 'promise', id: ballot(2) },
    { op: 'pull', since: 7 },
    { op: 'push', rows: [{ key: 'k' }], jobs: [{ job: 'j' }] },
    { op: 'accept', next: termOf(2, 'b'), token: 9 },
  ])('$op is read as it was written, with the term of its sender', (question) => {
    expect(readQuestion(JSON.stringify({ ...question, term }))).toEqual({ ...question, term })
  })

  test('of an unknown kind counts as a poll', () => {
    expect(readQuestion('{"op":"later"}')).toEqual({ op: 'poll', doubts: false })
  })

  test.each([
    ['no object', null],
    ['a promise without an id', { op: 'promise' }],
    ['an id without an epoch', { op: 'promise', id: 'zzz' }],
    ['a negative epoch', { op: 'promise', id: '-000000001 a' }],
    ['a negative version', { op: 'pull', since: -1 }],
    ['rows that are no list', { op: 'push', rows: {} }],
    ['too many rows', { op: 'push', rows: Array(PAGE_ROWS_MAX + 1).fill(0) }],
    ['an accept without a term', { op: 'accept', token: 1 }],
    ['an inexact token', { op: 'accept', next: term, token: 2 ** 53 }],
    ['a term without seats', { term: termOf(1, '') }],
    ['a term with six seats', { term: termOf(1, 'abcdef') }],
    ['a term without an origin', { term: { ...term, origin: undefined } }],
    ['a seat without a process', { term: { ...term, seats: [{ name: 'a', address: 'a:1' }] } }],
    ['a name that is too long', { term: { ...term, seats: [seatOf('a'.repeat(256))] } }],
  ])('is refused for %s', (_, question) => {
    expect(() => readQuestion(JSON.stringify(question))).toThrow(WRONG)
  })
})

describe('an answer', () => {
  test('is read as it was written', () => {
    expect(readAnswer(JSON.stringify(answer))).toEqual(answer)
  })

  test('of a new process has no term, no promise and no page', () => {
    const fresh = { ...answer, term: undefined, attempts: [], promised: '', page: undefined }
    expect(readAnswer(JSON.stringify(fresh))).toEqual(fresh)
  })

  test('agrees only with the value true', () => {
    expect(readAnswer(JSON.stringify({ ...answer, agrees: 'no' })).agrees).toBe(false)
  })

  test.each([
    ['missing attempts', { attempts: undefined }],
    ['too many attempts', { attempts: Array(ATTEMPTS_MAX + 1).fill(term) }],
    ['a wrong attempt', { attempts: [7] }],
    ['a missing process', { process: undefined }],
    ['a negative age', { ageMs: -1 }],
    ['a promise that is no id', { promised: 2 }],
    ['too many absent members', { absent: Array(ABSENT_MAX + 1).fill(seatOf('c')) }],
    ['a token as text', { token: '9' }],
    ['a page without a version', { page: { rows: [] } }],
  ])('is refused for %s', (_, wrong) => {
    expect(() => readAnswer(JSON.stringify({ ...answer, ...wrong }))).toThrow(WRONG)
  })
})
