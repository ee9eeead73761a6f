// Tests the findings of doctor that need a real disk or real addresses.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { checkAgent } from '../../src/agent/doctor/agent-checks.ts'
import { checkDisks } from '../../src/agent/doctor/disk-check.ts'
import type { Survey } from '../../src/agent/http/activity-shapes.ts'
import { createNode } from '../../src/index.ts'
import { loggerInto } from '../host/fake-node.ts'
import { CAN_DELETE_OPEN_FILES } from '../systems.ts'
import { CHANGES, stateFileOf } from './state-files.ts'

const FACTS = { lag: { p99Ms: 1, maxMs: 1 }, isEncrypted: false, isExposed: false, label: '' }

test.skipIf(!CAN_DELETE_OPEN_FILES)(
  'doctor on another member names a deleted data folder, until it is created again',
  async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'hearsay-disk-'))
    onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }))
    const lines: string[] = []
    const common = { label: 'test', bind: '127.0.0.1:0' }
    const logger = loggerInto(lines)
    await using store = await createNode({ name: 'store', ...common, state: { dataDir }, logger })
    await using node = await createNode({
      name: 'app',
      ...common,
      join: store.address,
      logger: false,
      state: { durability: 'none' },
    })
    await node.ready({ atLeast: 2 })
    const disks = async () =>
      (await checkAgent({ ...FACTS, node, seeds: undefined }))
        .filter(({ check }) => check === 'disk')
        .map(({ severity, message, fix }) => `${severity}: ${message}; ${fix}`)
        .join('\n')
    await expect.poll(disks).toMatch(/^ok: .* on store/)

    rmSync(dataDir, { recursive: true })
    await node.state.map('flags').set('sale', true)
    await expect.poll(disks).toMatch(/^error: store cannot write .*ENOENT.* create or mount it/)
    expect(await disks()).not.toContain(dataDir)
    expect(lines.join('\n')).toContain('if the folder is missing, create or mount it')

    mkdirSync(dataDir)
    await expect.poll(disks).toMatch(/^ok: .* on store/)
  },
)

test('doctor on another member notes a start from a damaged file, and does not call that disk good', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'hearsay-disk-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }))
  const whole = await stateFileOf({ name: 'store', label: 'test' }, 200)
  const options = { label: 'test', bind: '127.0.0.1:0', logger: false } as const
  const startFrom = (file: Buffer, more = {}) => {
    writeFileSync(join(dataDir, 'hearsay.state'), file)
    return createNode({ name: 'store', state: { dataDir }, ...options, ...more })
  }
  const first = await startFrom(whole)
  await using node = await createNode({
    name: 'app',
    join: first.address,
    state: { durability: 'none' },
    ...options,
  })
  await first.leave()
  await using _store = await startFrom(CHANGES['an edited value'](whole), { join: node.address })
  const findings = await checkAgent({ ...FACTS, node, seeds: undefined })
  expect(findings.filter(({ check }) => check === 'disk')).toMatchObject([
    { severity: 'note', message: expect.stringMatching(/of store, where \d+ .* \(7\d%\)/) },
  ])
})

test.each([
  [
    'warns if all are in containers',
    [{ place: 'container', hasValues: true }, undefined],
    'warning',
  ],
  ['warns if none is usable', [{ place: 'nowhere', hasValues: true }], 'warning'],
  ['is silent without shared values', [{ place: 'container', hasValues: false }], undefined],
  ['is content with one volume', [{ place: 'container', hasValues: true }, {}], 'ok'],
  ['is content with a store', [{ place: 'container', hasValues: true }, { place: 'store' }], 'ok'],
  [
    'reports a store that is down',
    [{ place: 'store', failure: 'store' }, { place: 'store' }],
    'error',
  ],
])('of the places of state, doctor %s', (_, disks, severity) => {
  const members = disks.map((disk, at) => ({ member: `api-${at}`, disk }))
  const survey = { members, silent: [], notAsked: [] } as unknown as Survey
  expect(checkDisks(survey, 'api-0').map((one) => one.severity)).toEqual(severity ? [severity] : [])
})

test('doctor names the disk of the asked member, also among many data folders', () => {
  const names = [...Array.from({ length: 8 }, (_, at) => `api-${at}`), 'store']
  const survey = { members: names.map((member) => ({ member, disk: {} })) } as unknown as Survey
  expect(checkDisks(survey, 'store')).toMatchObject([
    { severity: 'ok', message: expect.stringMatching(/on store, api-0, .* and 1 more$/) },
  ])
})

test('a lone member that is its own seed has no problem, unless another seed refuses', async () => {
  const options = { label: 'test', bind: '127.0.0.1:0', logger: false } as const
  await using node = await createNode({ name: 'lone', ...options })
  const ended = await createNode({ name: 'ended', ...options })
  await ended.close()
  const joinFindings = async (...seeds: string[]) =>
    (await checkAgent({ ...FACTS, node, seeds })).filter(({ check }) => check === 'join')
  expect(await joinFindings(node.address)).toEqual([])
  expect(await joinFindings(node.address, ended.address)).toMatchObject([{ severity: 'error' }])
})
