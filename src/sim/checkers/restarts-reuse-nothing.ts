// I12: a restart never uses a generation or a version again, whatever the disk has lost. For a
// member with a new disk only versions are compared: it takes its generation from its clock, which
// may be below one that it had before.

import type { KeptRecord } from '../../core/index.ts'
import type { Observation } from '../observation.ts'
import type { Checker } from './checker.ts'

type Entry = Extract<KeptRecord, { record: 'entry' }>

interface Member {
  /** The present process run, and the highest generation of the runs before it. */
  observer: string
  formerMax: number
  max: number
  readonly meaningByVersion: Map<string, string>
}

export class RestartsReuseNothing implements Checker {
  readonly id = 'I12'
  readonly statement = 'a restart reuses no generation and no version'
  readonly #memberByName = new Map<string, Member>()

  observe(observation: Observation): string | undefined {
    if (observation.kind === 'started' && observation.disk === 'wiped') {
      const member = this.#memberOf(observation.observer)
      member.max = 0
      member.formerMax = 0
    }
    if (observation.kind !== 'kept') return undefined
    const member = this.#memberOf(observation.observer)
    for (const record of observation.records) {
      const what = record.record === 'entry' ? judge(member, record) : undefined
      if (what !== undefined) return what
    }
    return undefined
  }

  /** The record of a member; each start is a new observer: `a`, then `a#2`. */
  #memberOf(observer: string): Member {
    const [name = observer] = observer.split('#')
    const member = this.#memberByName.get(name) ?? newMember(observer)
    this.#memberByName.set(name, member)
    if (member.observer !== observer) {
      member.observer = observer
      member.formerMax = member.max
    }
    return member
  }
}

function newMember(observer: string): Member {
  return { observer, formerMax: 0, max: 0, meaningByVersion: new Map() }
}

function judge(member: Member, entry: Entry): string | undefined {
  const { channel, generation, version, key, kind, value } = entry
  // Forgotten slots are deleted from disk under their own version.
  if (channel === 1 && kind === 'deleted') return undefined
  member.max = Math.max(member.max, generation)
  if (generation <= member.formerMax) {
    return `generation ${generation} is not above ${member.formerMax}, used before the restart`
  }
  const entryId = `${channel} ${generation} ${version}`
  const meaning = `${key} ${kind} ${value.join()}`
  const before = member.meaningByVersion.get(entryId)
  member.meaningByVersion.set(entryId, meaning)
  if (before === undefined || before === meaning) return undefined
  return `version ${version} of generation ${generation} was written twice`
}
