// The guide's example for OpenTelemetry makes one trace across a request, with the real SDK and two processes.

import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { guideProgram } from '../docs/pages.ts'
import { NEWEST } from './support/project.ts'

test('the span of a handler is a child of the span of its request', () => {
  // Beside the packages, so that they are found.
  const folder = `${NEWEST}/node_modules/.tracing`
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${folder}/tracing.mjs`, guideProgram('tracing.mjs').code)
  cpSync(`${NEWEST}/programs/traced.mjs`, `${folder}/main.mjs`)
  const options = { encoding: 'utf8', timeout: 280_000 } as const
  const output = execFileSync(process.execPath, [`${folder}/main.mjs`], options)
  const { client, server } = JSON.parse(output)
  const [{ traceId, spanId }] = client
  expect(client).toEqual([{ name: 'ask price', traceId, spanId }])
  expect(server).toMatchObject([{ name: 'answer price', traceId, parentId: spanId }])
})
