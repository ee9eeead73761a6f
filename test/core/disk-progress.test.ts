// Tests what the core stores on disk and restores from it: changes are stored before any message
// about them is sent, and earlier generations are restored if other members can use them.

import { describe, expect, test } from 'vitest'
import {
  type Command,
  Core,
  type CoreOptions,
  type Effect,
  ipv4,
  type Kept,
  type KeptEntry,
  type KeptRecord,
  makeConfig,
  Random,
} from '../../src/core/index.ts'
import { DiskProgress } from '../../src/core/replication/disk-progress.ts'
import { slotKey } from '../../src/core/state/lattices/index.ts'

const WALL_MS = 1_700_000_000_000
const NOW = 1000

function coreOf(options: Partial<CoreOptions> = {}): Core {
  const advertise = ipv4(10, 0, 0, 1, 7946)
  const config = makeConfig({ name: 'a', advertise, ...options })
  const core = new Core(config, { random: new Random(1) })
  core.step(NOW, { kind: 'wall', offsetMs: WALL_MS - NOW })
  return core
}

function give(core: Core, command: Command, now = NOW): readonly Effect[] {
  return [...core.step(now, { kind: 'command', id: 1, command })]
}

function kept(entries: readonly Partial<KeptEntry>[], channel = 0): Kept {
  const full = entries.map((one, at) => ({
    ...{ key: `k${at}`, version: at + 1, kind: 'set', value: Uint8Array.of(at), endsMs: undefined },
    ...one,
  })) as readonly KeptEntry[]
  const stream = { channel, generation: 5, base: full.length, gcFloor: 0, entries: full }
  return { generation: 9, ceilingMs: 0, company: 0, streams: [stream] }
}

/** Records of all that is to be kept, by kind and key. */
function recordsOf(effects: readonly Effect[]): readonly string[] {
  const records = effects.flatMap((effect) => (effect.kind === 'keep' ? effect.records : []))
  return records.map((one: KeptRecord) =>
    one.record === 'entry' ? `${one.record} ${one.key} ${one.kind}` : one.record,
  )
}

const set = (key: string, ttlMs?: number): Command => ({
  ...{ kind: 'state-set', key, value: Uint8Array.of(1) },
  ...(ttlMs === undefined ? {} : { ttlMs }),
})

describe('the records for the disk', () => {
  test('are empty if the host has no disk', () => {
    const core = coreOf()
    give(core, { kind: 'start' })
    expect(recordsOf(give(core, set('k')))).toEqual([])
  })

  test('contain each change before any message about it is sent', () => {
    const core = coreOf()
    give(core, { kind: 'restore', kept: { generation: 9, ceilingMs: 0, company: 0, streams: [] } })
    give(core, { kind: 'start' })
    const effects = give(core, set('k', 60_000))
    expect(effects[0]?.kind).toBe('keep')
    expect(recordsOf(effects)).toEqual(['entry k set'])
    const [keep] = effects
    const entry = keep?.kind === 'keep' ? keep.records[0] : undefined
    expect(entry).toMatchObject({ channel: 0, generation: 9, endsMs: WALL_MS + 60_000 })
    expect(recordsOf(give(core, { kind: 'state-delete', key: 'k' }))).toEqual(['entry k deleted'])
    expect(recordsOf(give(core, set('k')))).toEqual(['entry k set'])
    // The same once more is no change.
    expect(recordsOf(give(core, set('k')))).toEqual([])
  })
})

describe('the state restored from disk', () => {
  test('has own keys with their remaining time, as writes of the new generation', () => {
    const core = coreOf()
    const entries = [
      { key: 'old' },
      { key: 'over', endsMs: WALL_MS },
      { key: 'soon', endsMs: WALL_MS + 500 },
      { key: 'gone', kind: 'deleted' },
    ] as const
    give(core, { kind: 'restore', kept: kept(entries) })
    const effects = give(core, { kind: 'start' })
    const read = core.state.items('a', '').map(({ key, expiresMs }) => [key, expiresMs])
    expect(read).toEqual([
      ['old', Number.POSITIVE_INFINITY],
      ['soon', NOW + 500],
    ])
    expect(recordsOf(effects)).toEqual(['entry old set', 'entry soon set', 'done'])
    expect(core.state.stats().own?.generation).toBe(9)
  })

  test('has the unchanged slots of earlier generations beside the new one', () => {
    const core = coreOf()
    const key = slotKey({ lattice: 'flag', map: 'up', key: '' })
    const given = kept([{ key, value: Uint8Array.of(1) }], 1)
    give(core, { kind: 'restore', kept: given })
    const effects = give(core, { kind: 'start' })
    expect(core.state.slot('flag', 'up', '')).toBeDefined()
    // Nothing of it is over before it is adopted.
    expect(recordsOf(effects)).not.toContain('done')
  })

  test('is empty with raw meta, and stays on disk', () => {
    const core = coreOf({ meta: Uint8Array.of(1) })
    give(core, { kind: 'restore', kept: kept([{ key: 'old' }]) })
    expect(recordsOf(give(core, { kind: 'start' }))).toEqual([])
    expect(core.state.items('a', '')).toEqual([])
  })

  test('omits slots above the size limits, which stay on disk', () => {
    const core = coreOf()
    const many = Array.from({ length: 10_001 }, (_, at) => ({
      key: slotKey({ lattice: 'flag', map: `m${at}`, key: '' }),
      value: Uint8Array.of(1),
    }))
    give(core, { kind: 'restore', kept: kept(many, 1) })
    const effects = give(core, { kind: 'start' })
    expect(recordsOf(effects)).not.toContain('done')
    expect(recordsOf(give(core, set('k')))).not.toContain('done')
  })
})

test('the cluster size is recorded whenever it changes', () => {
  const disk = new DiskProgress({ generation: 1, ceilingMs: 0, company: 5, streams: [] })
  const records = [5, 7, 7, 6].flatMap((members) => disk.newsOfClusterSize(members))
  expect(records).toEqual([7, 6].map((members) => ({ record: 'company', members })))
})

test('a generation on disk that is days in the future causes a warning with a hint', () => {
  const logOf = (generation: number) => {
    const core = coreOf()
    give(core, { kind: 'restore', kept: { generation, ceilingMs: 0, company: 0, streams: [] } })
    return give(core, { kind: 'start' }).flatMap((effect) =>
      effect.kind === 'notify' && effect.notice.kind === 'log' ? [effect.notice] : [],
    )
  }
  const day = 24 * 3_600_000
  expect(logOf(WALL_MS + day)).toEqual([])
  expect(logOf(WALL_MS + 3 * day)).toMatchObject([{ level: 'error', fields: { days: 3 } }])
})
