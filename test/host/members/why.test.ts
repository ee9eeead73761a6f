// Tests the text of the evidence about a member.

import { describe, expect, test } from 'vitest'
import type { Evidence, MemberView } from '../../../src/core/index.ts'
import { spanText } from '../../../src/host/base/span-text.ts'
import { memberOf } from '../../../src/host/members/snapshots.ts'
import { clockText, evidenceText, explain } from '../../../src/host/members/why.ts'
import { row } from '../fake-machine.ts'

const times = { nowMs: 1_010_000, wallOffsetMs: 500_000 }

function why(differs: Partial<MemberView>, evidence: readonly Evidence[] = [], selfName = 'me') {
  const viewpoint = { selfName, now: times.nowMs, wallOffsetMs: times.wallOffsetMs }
  return explain(memberOf(row('db-1', differs), viewpoint), evidence, times)
}

const by = { atMs: 1_005_000, by: 'api-2' }
const stream = (outcome: Extract<Evidence, { kind: 'stream' }>['outcome']): Evidence => ({
  ...by,
  kind: 'stream',
  outcome,
})

test('a duration is printed in a suitable unit', () => {
  expect([4, 999, 5_800, 59_000, 540_000, 7_300_000, 3 * 86_400_000, -1].map(spanText)).toEqual([
    '4 ms',
    '999 ms',
    '5.8 s',
    '59.0 s',
    '9 min',
    '2 h',
    '3 d',
    '0 ms',
  ])
})

describe('the verdict', () => {
  test('has the status, its time and the incarnation', () => {
    const since = clockText(1_500_000)
    expect(why({ status: 'dead', incarnation: 7 }).verdict).toBe(
      `db-1 is FAILED since ${since} (10.0 s), incarnation 7`,
    )
  })

  test('of a suspect has the remaining time and the confirmations', () => {
    const suspicion = { untilMs: 1_013_900, confirmations: 1, needed: 2 }
    expect(why({ status: 'suspect', suspicion }).verdict).toContain(
      '; at most 3.9 s left to refute it, 1 of 2 confirmations',
    )
    const settled = { ...suspicion, confirmations: 2 }
    expect(why({ status: 'suspect', suspicion: settled }).verdict).toContain(
      '; 3.9 s left to refute it, 2 of 2 confirmations',
    )
  })
})

describe('the evidence', () => {
  test('has Unix times', () => {
    expect(why({}, [stream('refused')]).evidence[0]?.atMs).toBe(1_505_000)
  })

  test.each<[Evidence, string]>([
    [{ ...by, kind: 'no-ack', timeoutMs: 500 }, 'api-2 probed it directly: no ack in 500 ms'],
    [
      { ...by, kind: 'relays', asked: ['a', 'b', 'c'], answers: 0, nacks: 2 },
      'api-2 asked a, b, c to probe it: 0 of 3 received an ack, 2 reported no ack',
    ],
    [
      stream('refused'),
      'api-2 tried TCP: connection refused: the process has ended, its host is up',
    ],
    [
      { ...by, kind: 'suspect', incarnation: 7, health: 0, lagMs: 4 },
      'api-2 suspected incarnation 7 (health score 0, event-loop lag 4 ms: the reporting member is healthy)',
    ],
    [
      { ...by, kind: 'suspect', incarnation: 7, health: 3, lagMs: 900 },
      'api-2 suspected incarnation 7 (health score 3, event-loop lag 900 ms: the reporting member itself is slow)',
    ],
    [
      { ...by, kind: 'told-suspect', incarnation: 7, timeoutMs: 5_800 },
      'api-2 reported that it is suspect, incarnation 7; it has at most 5.8 s to refute it, less if others confirm',
    ],
    [{ ...by, kind: 'confirm', count: 1, needed: 2 }, 'api-2 confirmed it independently (1 of 2)'],
    [{ ...by, kind: 'refuted', incarnation: 8 }, 'it refuted this with incarnation 8'],
    [
      { ...by, kind: 'dead', incarnation: 7, heldMs: 5_800 },
      'no refutation in 5.8 s: declared failed',
    ],
    [
      { ...by, kind: 'told-dead', incarnation: 7 },
      'api-2 reported that it has failed, incarnation 7',
    ],
    [{ ...by, kind: 'left', incarnation: 7 }, 'it left, incarnation 7'],
    [
      { ...by, kind: 'joined', incarnation: 1, address: '10.0.0.1:7946' },
      'it joined at 10.0.0.1:7946, incarnation 1',
    ],
  ])('is printed as a line: %j', (evidence, text) => {
    expect(evidenceText(evidence)).toBe(text)
  })
})

describe('the advice', () => {
  const failed = { status: 'dead' } as const

  test('after a refused connection is to check the process', () => {
    const { advice } = why(failed, [stream('refused')])
    expect(advice).toContain('crashed or was killed')
    expect(advice).toContain('check its exit code')
  })

  test('after an answer by TCP is to allow UDP', () => {
    expect(why(failed, [stream('answered')]).advice).toContain('allow UDP to and from')
  })

  test('without direct evidence is to ask the member that has it', () => {
    const told: Evidence = { ...by, kind: 'told-dead', incarnation: 1 }
    expect(why(failed, [told]).advice).toContain('api-2 has declared it failed')
  })

  test('for a slow reporting member names that member', () => {
    const slow: Evidence = { ...by, kind: 'suspect', incarnation: 1, health: 4, lagMs: 900 }
    expect(why({ status: 'suspect' }, [slow]).advice).toContain('api-2 was too busy')
  })

  test('for a member that has returned after a false alarm names its return', () => {
    const refuted: Evidence = { ...by, kind: 'refuted', incarnation: 2 }
    const joined: Evidence = { ...by, kind: 'joined', incarnation: 3, address: '10.0.0.2:7946' }
    expect(why({}, [refuted, joined]).advice).toContain('has joined again')
  })

  test('about healthy members, left members and this node is short', () => {
    expect(why({}).advice).toBe('It has no known problem.')
    expect(why({}, [{ ...by, kind: 'refuted', incarnation: 2 }]).advice).toContain('its load')
    expect(why({ status: 'left' }).advice).toContain('deliberately')
    expect(why({}, [], 'db-1').advice).toBe('This is the node you asked.')
  })
})
