// Checks the rows of typed messages within the other workloads. The id of a call decides whether its
// message has headers, is invalid, or makes its handler throw, so no random number is drawn.

import {
  codecs,
  type MessageOptions,
  type MessageType,
  type Refusal,
  type TypedMessage,
} from 'hearsay'
import { type Call, causeOf, type World } from '../world.ts'

const idOf = (text: unknown) => Number.parseInt(String(text), 10)

export const isInvalid = (id: number) => id % 7 === 0
export const optionsOf = (id: number): MessageOptions =>
  id % 3 === 0 ? { headers: { id: `${id}` } } : {}

/** Only receivers use it, so that invalid messages travel. */
export const TYPE: MessageType<string> = {
  codec: codecs.text(),
  schema: {
    '~standard': {
      validate: (value) =>
        isInvalid(idOf(value)) ? { issues: [{ message: 'unlucky id' }] } : { value: String(value) },
    },
  },
}

const throws = (id: number) => id % 11 === 0

/** The answer of a handler. */
export function echo(text: string): string {
  if (throws(idOf(text))) throw Object.assign(new Error('planned'), { code: idOf(text) })
  return text
}

/** Checks a message that a listener with `TYPE` has received. */
export function checkTyped(world: World, { text, value, headers }: TypedMessage<string>): void {
  const call = world.calls[idOf(text)]
  if (call === undefined) return
  if (isInvalid(call.id) || value !== text)
    world.report('types', call, 'arrives with an invalid value')
  if (headers.id !== optionsOf(call.id).headers?.id)
    world.report('types', call, `arrives with the headers ${JSON.stringify(headers)}`)
}

/** Checks the refusals of a call. Returns the members that it reached, and that refused it as planned. */
export function checkRefusals(
  world: World,
  call: Call<{ readonly failed: readonly Refusal[] } | undefined>,
  to = '',
): readonly string[] {
  const refusals = call.error ? [{ name: to, error: call.error }] : (call.value?.failed ?? [])
  return refusals.filter(({ error }) => isPlanned(world, call, error)).map(({ name }) => name)
}

function isPlanned(world: World, call: Call<unknown>, error: Error): boolean {
  if (causeOf(error) === 'invalid') {
    world.count('invalid message')
    if (!isInvalid(call.id)) world.report('types', call, 'is valid, but was refused as invalid')
    return true
  }
  if (!error.message.endsWith('planned')) return false
  world.count('error with a code')
  const code = (error.cause as { code?: unknown } | undefined)?.code
  if (code !== call.id) world.report('types', call, `fails with the code ${code}`)
  return true
}
