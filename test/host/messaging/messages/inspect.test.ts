// `console.log` shows the content of a message.

import { inspect } from 'node:util'
import { expect, test } from 'vitest'
import { DecodedMessage, ReceivedMessage } from '../../../../src/host/messaging/messages/message.ts'

const messageOf = (text: string, headers = {}) =>
  new ReceivedMessage('a', new TextEncoder().encode(text), headers)

test('a message shows its text, headers and decoded value, and keeps its JSON form', () => {
  const message = messageOf('7', { id: 'x' })
  expect(inspect(message)).toBe("{ from: 'a', text: '7', headers: { id: 'x' } }")
  expect(inspect(new DecodedMessage(message, 7))).toContain('value: 7')
  expect(JSON.stringify(message)).toBe('{"from":"a","payload":{"0":55}}')
})

test('a long text is shortened, and other bytes stay bytes', () => {
  expect(inspect(messageOf('x'.repeat(9000)))).toMatch(/'x{200}…'/)
  expect(inspect(new ReceivedMessage('a', Uint8Array.of(255), {}))).toContain('[ 255 ]')
})
