// The bytes of sequence headers, batches and updates, and the bound of the log behind them.

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { payloadBytes } from '../../../../src/host/base/payload.ts'
import { decodeBatch, encodeBatch } from '../../../../src/host/messaging/topics/batch.ts'
import { PublishLog } from '../../../../src/host/messaging/topics/publish-log.ts'
import {
  decodeSequence,
  SEQUENCE_BYTES,
  writeSequence,
} from '../../../../src/host/messaging/topics/sequence.ts'
import { decodeUpdate } from '../../../../src/host/messaging/topics/update.ts'
import { NO_BYTES } from '../../../../src/host/network/links/parcel.ts'
import { ManualClock } from '../../../../src/testing/manual-clock.ts'

test('a sequence header is read as it was written', async () => {
  const number = fc.integer({ min: 0, max: 2 ** 48 - 1 })
  const sequences = fc.record({
    run: number,
    serial: number,
    previous: number,
    isSwitch: fc.boolean(),
  })
  await fc.assert(
    fc.property(sequences, (sequence) => {
      const bytes = new Uint8Array(SEQUENCE_BYTES)
      writeSequence(sequence, bytes)
      expect(decodeSequence(bytes)).toEqual(sequence)
    }),
  )
})

test('a batch is read as it was written, and a damaged one does not throw', async () => {
  const lists = fc.array(fc.uint8Array({ minLength: 1 }))
  await fc.assert(
    fc.property(lists, fc.boolean(), fc.nat(), (messages, isLast, run) => {
      const bytes = encodeBatch({
        run,
        isLast,
        messages: messages.map((head) => ({ head, body: NO_BYTES })),
      })
      expect(decodeBatch(bytes)).toEqual({ run, isLast, messages })
      decodeBatch(bytes.subarray(0, run % bytes.length))
      decodeBatch(bytes.with(run % bytes.length, run))
    }),
  )
})

test('an update with a field of any other type is refused', async () => {
  const fields = fc.constantFrom('add', 'remove', 'run', 'positions')
  await fc.assert(
    fc.property(fields, fc.jsonValue(), (field, value) => {
      const json = JSON.stringify({ add: [], remove: [], [field]: [[{}, value]] })
      expect(decodeUpdate(payloadBytes(json))).toBeUndefined()
    }),
  )
})

test('a topic that the log has forgotten counts as published', () => {
  const clock = new ManualClock()
  const log = new PublishLog(clock)
  for (let i = 0; i < 50_000; i++) log.add(`t${i}`, false, clock.now())
  expect(log.positions('t0', undefined)).toEqual([['t0', 25_000, 0, false]])
})
