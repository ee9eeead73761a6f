// The table that connects each command of the application to its code. Outcomes come back as `done`
// notices with the command's id, some at once, some after answers of other members.

import { equalBytes } from '../base/bytes.ts'
import type { Command, CommandId, Millis, Outcome } from '../contract/io.ts'
import { drainAndLeave } from '../events/draining.ts'
import { sendOwnEvent } from '../events/user-events.ts'
import { catchUp } from '../replication/catching-up.ts'
import { restore, restoreFeeds } from '../replication/disk-records.ts'
import { generationBegun } from '../replication/generations.ts'
import { deleteOwn, setOwn } from '../replication/own-keys.ts'
import { finishWrite } from '../replication/quorum.ts'
import { defineCustom, putShared } from '../replication/shared-writes.ts'
import { META_BYTES_MAX } from '../wire/limits.ts'
import { encodeMessage } from '../wire/messages.ts'
import { markRaw } from '../wire/raw-messages.ts'
import { moveTo } from './members/address-change.ts'
import { checkForCrash } from './members/crash-checks.ts'
import { join, takeSeeds } from './members/joining.ts'
import { tunnelLost, tunnelRenewed } from './members/leaves.ts'
import { applyVerdict } from './members/verdicts.ts'
import { openUser } from './port/dialling.ts'
import { done, type Parts } from './port/parts.ts'
import { remove } from './port/removing.ts'
import {
  announcesLeaf,
  marksOf,
  metaOfTags,
  offersOf,
  pingMessage,
  sizeOfTags,
  viewOf,
  withOffers,
} from './port/views.ts'
import { askCase } from './queries/evidence-queries.ts'
import { askKeys } from './queries/key-queries.ts'
import { askEvent, askViews } from './queries/view-queries.ts'
import { OWN_WAITING_MAX } from './tables/backlog.ts'
import { gossipRaw } from './user-messages.ts'

type Perform = {
  readonly [K in Command['kind']]: (
    parts: Parts,
    command: Extract<Command, { kind: K }>,
    id: CommandId,
  ) => void
}

const DONE: Outcome = { kind: 'ok' }
const FULL: Outcome = { kind: 'full', maxWaiting: OWN_WAITING_MAX }

export const perform: Perform = {
  restore(parts, { kept }, id) {
    restore(parts, kept)
    done(parts, id, DONE)
  },

  life(parts, { generation }, id) {
    generationBegun(parts, generation)
    done(parts, id, DONE)
  },

  start(parts, _command, id) {
    start(parts)
    restoreFeeds(parts)
    done(parts, id, DONE)
  },

  seeds(parts, command, id) {
    if (!takeSeeds(parts, command, id)) done(parts, id, DONE)
  },

  move(parts, { address }, id) {
    moveTo(parts, address)
    done(parts, id, DONE)
  },

  join(parts, { targets }, id) {
    if (parts.membership.leaving) return done(parts, id, { kind: 'leaving' })
    join(parts, targets, id)
  },

  leave(parts, { timeoutMs }, id) {
    if (parts.membership.leaving) return done(parts, id, DONE)
    drainAndLeave(parts, timeoutMs, id)
  },

  'set-tags'(parts, { tags }, id) {
    const { self } = parts.members
    const meta = metaOfTags(tags, self.isLeaf, marksOf(self.meta))
    if (meta !== undefined) return setTagged(parts, meta, id)
    done(parts, id, { kind: 'too-large', sizeBytes: sizeOfTags(tags), maxBytes: META_BYTES_MAX })
  },

  'set-leaf'(parts, { isLeaf }, id) {
    const { self } = parts.members
    const meta = self.hearsay
      ? metaOfTags(viewOf(self).tags, isLeaf, marksOf(self.meta))
      : undefined
    if (meta === undefined || announcesLeaf(meta) === self.isLeaf) return done(parts, id, DONE)
    setTagged(parts, meta, id)
  },

  'add-marks'(parts, command, id) {
    const { self } = parts.members
    const before = marksOf(self.meta)
    const marks = [...new Set(before + command.marks)].sort().join('')
    if (!self.hearsay || marks === before) return done(parts, id, DONE)
    setTagged(parts, metaOfTags(viewOf(self).tags, self.isLeaf, marks) ?? self.meta, id)
  },

  'set-offers'(parts, { offers }, id) {
    const { self } = parts.members
    const meta = withOffers(self.meta, offers)
    if (equalBytes(meta, self.meta)) return done(parts, id, DONE)
    setMeta(parts, meta, id)
  },

  'set-meta'(parts, { meta }, id) {
    setMeta(parts, meta, id)
  },

  broadcast(parts, { name, payload, coalesce }, id) {
    done(parts, id, sendOwnEvent(parts, { name, payload, coalesce }))
  },

  gossip(parts, { payload }, id) {
    const areAllNew = [...parts.members.rows].every((member) => member.isGone || member.speaksV7)
    const marked = areAllNew ? markRaw(payload) : payload
    const problem = rawProblem(parts, marked)
    if (problem !== undefined) return done(parts, id, problem)
    done(parts, id, gossipRaw(parts, marked) ? DONE : FULL)
  },

  send(parts, { to, payload, reliable }, id) {
    const member = parts.members.find(to)
    if (member === undefined || member.isGone) return done(parts, id, { kind: 'unknown' })
    if (reliable) return openUser(parts, member.address, id, payload)
    const marked = member.speaksV7 ? markRaw(payload) : payload
    const problem = rawProblem(parts, marked)
    if (problem !== undefined) return done(parts, id, problem)
    parts.outbox.sendAlone(member, [encodeMessage({ kind: 'user', payload: marked })])
    done(parts, id, DONE)
  },

  'state-set'(parts, write, id) {
    setOwn(parts, write, id)
  },

  'state-put'(parts, command, id) {
    putShared(parts, command, id)
  },

  'state-define'(parts, command, id) {
    defineCustom(parts, command, id)
  },

  'state-delete'(parts, command, id) {
    deleteOwn(parts, command, id)
  },

  'state-wait'(parts, { keys, acks }, id) {
    finishWrite(parts, id, keys === 'own' ? parts.state.owned : parts.state.shared, acks)
  },

  'state-sync'(parts, command, id) {
    catchUp(parts, command, id)
  },

  remove(parts, { name }, id) {
    done(parts, id, remove(parts, name))
  },

  ping(parts, { name, timeoutMs }, id) {
    const member = parts.members.find(name)
    if (member === undefined) return done(parts, id, { kind: 'unknown' })
    const seqNo = parts.pendingPings.expect({ kind: 'command', id, sentMs: parts.now })
    if (seqNo === undefined) return done(parts, id, { kind: 'full' })
    const ping = encodeMessage(pingMessage(parts.members.self, name, seqNo))
    parts.outbox.send(member.address, ping, { bare: true })
    parts.timers.set(`ack:${seqNo}`, parts.now + timeoutMs, { kind: 'ack', seqNo })
  },

  'link-lost'(parts, { name }, id) {
    checkForCrash(parts, name)
    done(parts, id, DONE)
  },

  'tunnel-lost'(parts, command, id) {
    tunnelLost(parts, command)
    done(parts, id, DONE)
  },

  'tunnel-renewed'(parts, { name }, id) {
    tunnelRenewed(parts, name)
    done(parts, id, DONE)
  },

  'ask-views'(parts, { timeoutMs }, id) {
    askViews(parts, id, timeoutMs)
  },

  'ask-event'(parts, { event, timeoutMs }, id) {
    askEvent(parts, id, event, timeoutMs)
  },

  'ask-case'(parts, { about, names, timeoutMs }, id) {
    askCase(parts, id, { about, names, timeoutMs })
  },

  'ask-keys'(parts, command, id) {
    askKeys(parts, id, command)
  },
}

/** The outcome for a raw user message that is too large for a packet; undefined if it fits. */
function rawProblem(
  { outbox, config: { packetBytesMax } }: Parts,
  { length: sizeBytes }: Uint8Array,
): Outcome | undefined {
  const maxBytes = outbox.payloadBytesMax
  return sizeBytes > maxBytes
    ? { kind: 'too-large', sizeBytes, maxBytes, packetBytesMax }
    : undefined
}

// ---- start -----------------------------------------------------------------------------

function start(parts: Parts): void {
  if (parts.started) return
  parts.started = true
  parts.state.startedMs = parts.now
  const { config, timers, random, now } = parts
  applyVerdict(parts, parts.membership.announce(now, ourMeta(parts)), config.name, { how: 'own' })
  parts.gossipPhase = now + random.fraction() * config.gossipIntervalMs
  if (config.probeIntervalMs > 0) {
    const first = now + random.fraction() * config.probeIntervalMs
    timers.set('probe-tick', onGrid(parts, first), { kind: 'probe-tick' })
  }
  if (config.pushPullIntervalMs > 0) {
    const wait = (1 + random.fraction()) * config.pushPullIntervalMs
    timers.set('push-pull', now + wait, { kind: 'push-pull' })
  }
  if (!config.strict && config.healIntervalMs > 0) {
    // A random time in the interval: members that start together must not all search at once.
    timers.set('heal', now + config.healIntervalMs * random.fraction(), { kind: 'heal' })
  }
}

/**
 * Nodes on one host start their probes at the same moment of an interval, so that the processor
 * wakes up less often. Other hosts have other moments.
 */
function onGrid({ config }: Parts, at: Millis): Millis {
  if (config.strict) return at
  const { probeIntervalMs, advertise } = config
  // The multiplication spreads neighbouring addresses over the interval.
  const host = advertise.ip.reduce((sum, byte) => ((sum + byte) * 40_503) % 65_536, 0)
  const phaseMs = (host / 65_536) * probeIntervalMs
  return Math.ceil((at - phaseMs) / probeIntervalMs) * probeIntervalMs + phaseMs
}

// ---- meta -----------------------------------------------------------------------------

/** Our meta at the start: raw bytes if given, else our tags with the announcement. */
export function ourMeta({ config }: Parts): Uint8Array {
  return config.meta ?? metaOfTags(config.tags, config.outboundOnly) ?? new Uint8Array(0)
}

/** Keeps the filter of handlers. */
function setTagged(parts: Parts, meta: Uint8Array, id: CommandId): void {
  setMeta(parts, withOffers(meta, offersOf(parts.members.self.meta)), id)
}

function setMeta(parts: Parts, meta: Uint8Array, id: CommandId): void {
  if (parts.membership.leaving) return done(parts, id, { kind: 'leaving' })
  if (meta.length > META_BYTES_MAX) {
    return done(parts, id, { kind: 'too-large', sizeBytes: meta.length, maxBytes: META_BYTES_MAX })
  }
  applyVerdict(parts, parts.membership.announce(parts.now, meta), parts.config.name, { how: 'own' })
  done(parts, id, DONE)
}
