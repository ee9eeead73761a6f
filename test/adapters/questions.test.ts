// Questions to several servers: who is waited for, and who is not.

import { expect, test } from 'vitest'
import { QUESTIONS_MAX, Questions } from '../../src/adapters/socketio/questions.ts'

const never = new Promise<never>(() => {})

/** Asks `b` and `c`. Returns the questions, and the outcome once there is one. */
function ask({
  to = Promise.resolve(['b', 'c']),
  reached = never as Promise<readonly string[]>,
  timeoutMs = 60_000,
} = {}) {
  const questions = new Questions<number>()
  const outcome = questions
    .add({ id: 'q', to, reached, timeoutMs })
    .then(({ answerByName, error }) => [[...answerByName.values()], error?.message])
  return { questions, outcome }
}

test('an answer counts though it comes before it is known who was asked', async () => {
  const { questions, outcome } = ask()
  questions.answer('q', 'b', 1)
  questions.answer('q', 'c', 2)
  expect(await outcome).toEqual([[1, 2], undefined])
})

test('a member that is gone, or that the question did not reach, is not waited for', async () => {
  const gone = ask()
  gone.questions.memberGone('c')
  gone.questions.answer('q', 'b', 1)
  expect(await gone.outcome).toEqual([[1], undefined])
  const unreached = ask({ reached: Promise.resolve(['b']) })
  unreached.questions.answer('q', 'b', 1)
  expect(await unreached.outcome).toEqual([[1], undefined])
})

test('when the time is over, the number of missing answers is told', async () => {
  const { questions, outcome } = ask({ timeoutMs: 10 })
  questions.answer('q', 'b', 1)
  expect(await outcome).toEqual([[1], 'timeout reached: only 1 responses received out of 2'])
})

test('a question whose time is over before its members are known is an error', async () => {
  expect(await ask({ to: never, timeoutMs: 1 }).outcome).toEqual([
    [],
    expect.stringMatching(/^timeout/),
  ])
})

test('further questions are refused while too many are open', () => {
  const questions = new Questions<number>()
  for (let at = 0; at < QUESTIONS_MAX; at++)
    void questions.add({ id: `${at}`, to: never, reached: never, timeoutMs: 60_000 })
  expect(questions.refusal?.error?.message).toContain('which is the limit')
  questions.close()
  expect(questions.refusal).toBeUndefined()
})
