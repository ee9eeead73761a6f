// Tests the regular expressions of tag filters: they match as in Go, and expensive or unsupported
// ones are rejected.

import { describe, expect, it } from 'vitest'
import { matchesPattern, PATTERN_STEPS_MAX } from '../../../src/core/serf/patterns.ts'

const matches = (expression: string, text: string) =>
  matchesPattern(expression, text, PATTERN_STEPS_MAX)

describe('the expression of a tag filter', () => {
  it.each([
    ['^web.*$', 'web-1', 'web-1x\n'],
    ['eb-', 'web-1', 'db-1'],
    ['^(web|db)(-dev)?$', 'db-dev', 'cache'],
    [String.raw`^\d+\.[a-c\]]{2}$`, '12.a]', '12xab'],
    ['(?i)WEB', 'web', 'db'],
    ['^$', '', 'a'],
    ['^.-.$', '🙂-é', 'ab-c'],
  ])('%s matches as in Go', (expression, yes, no) => {
    expect([matches(expression, yes), matches(expression, no)]).toEqual([true, false])
  })

  it.each([
    ['repeats a group that repeats', '^(a+)+$'],
    ['repeats too often for a long text', 'a*a*a*a*$'],
    ['has many alternatives, one after the other', `${'(a|a)'.repeat(20)}`],
    ['has many optional parts', `${'a?'.repeat(30)}`],
    ['is too long', 'a|'.repeat(200)],
  ])('is rejected if it %s', (_, expression) => {
    expect(matches(expression, 'a'.repeat(40))).toBe(false)
  })

  it.each([
    ['looks ahead', 'a(?=a)'],
    ['refers back', String.raw`(a)\1`],
    ['has a class of Unicode', String.raw`\pL`],
    ['has a named class', '[[:alpha:]]'],
    ['has an empty class, which is none in Go', '[^]'],
    ['is damaged', '(a'],
    ['repeats nothing', '*a'],
  ])('is rejected if it %s', (_, expression) => {
    expect(matches(expression, 'aa')).toBe(false)
  })

  it.each([
    ['a*a*a*b', 12],
    ['a*a*b', 28],
    ['a*b', 90],
    [`${'(a|a)'.repeat(10)}b`, 12],
  ])(
    '%s is tried on %i characters, and is too expensive for half as many more',
    (expression, length) => {
      const texts = [length, 1.5 * length].map((size) => 'b'.padStart(size, 'a'))
      expect(texts.map((text) => matches(expression, text))).toEqual([true, false])
    },
  )
})
