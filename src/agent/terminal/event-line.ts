// Formats an item of the event stream as a line for people.

import * as v from 'valibot'
import type { EvictionReason } from '../../core/index.ts'
import { evidence, member, type StreamItem } from '../http/shapes.ts'
import { type Paint, type Shade, shadeOf } from './style.ts'
import { visible } from './text.ts'
import { clockText, parseTimestamp } from './time.ts'

const aboutMember = v.object({ member, rejoin: v.optional(v.boolean()) })
const withWhy = v.object({ why: v.object({ evidence: v.array(evidence), advice: v.string() }) })
const user = v.object({
  name: v.string(),
  from: v.string(),
  id: v.string(),
  text: v.nullable(v.string()),
})
const gap = v.object({ missed: v.number() })
const evicted = v.object({
  node: v.string(),
  generation: v.number(),
  reason: v.string(),
  by: v.string(),
})
const resync = v.object({ kept: v.number(), dropped: v.number() })
const skew = v.object({ node: v.string(), aheadMs: v.number() })

/** Why a generation of a member was evicted. */
const REASONS = new Map<string, string>([
  ['left', 'left'],
  ['failed', 'failed for too long'],
  ['removed', 'removed at this agent'],
] satisfies readonly (readonly [EvictionReason, string])[])

/** Builds the line: time, kind, member, and the most useful detail. */
export function eventLine(item: StreamItem, paint: Paint, hasPayload = true): string {
  const time = paint('dim', clockText(parseTimestamp(item.at)))
  const word = item.kind.replace(/^member-/, '')
  return `${time}  ${paint(shadeFor(word), word.padEnd(7))}  ${detailOf(item, hasPayload)}`
}

function shadeFor(word: string): Shade {
  if (word === 'join') return 'green'
  if (word === 'refuted') return 'green'
  if (word === 'suspect' || word === 'failed') return shadeOf(word)
  return word === 'user' ? 'cyan' : 'dim'
}

function detailOf(item: StreamItem, hasPayload: boolean): string {
  if (v.is(user, item)) {
    const from = item.from === '' ? 'sent here' : `via ${visible(item.from)}`
    const text = hasPayload ? `${visible(item.text ?? '(too large to show)')}  ` : ''
    return `${visible(item.name)}  ${text}(${visible(item.id)}, ${from})`
  }
  if (v.is(gap, item))
    return `this reader has missed ${item.missed || 'an unknown number of'} events; read the member list again`
  if (v.is(skew, item)) {
    const seconds = Math.round(item.aheadMs / 1000)
    return `${visible(item.node)}  its clock is ${seconds} s ahead of ours, so its shared writes are delayed`
  }
  if (v.is(evicted, item)) {
    const why = REASONS.get(item.reason) ?? visible(item.reason)
    return `${visible(item.node)}  ${why}; ${visible(item.by)} no longer counts it for majorities`
  }
  if (v.is(resync, item)) {
    return `absent for too long, so shared keys were reloaded: ${item.kept} own keys kept, ${item.dropped} dropped`
  }
  if (!v.is(aboutMember, item)) return visible(item.kind)
  const back = item.rejoin === true ? '  (returned)' : ''
  return `${visible(item.member.name)}  ${visible(item.member.address)}${back}${reasonOf(item)}`
}

/** Returns the advice about a failure, or the last piece of evidence for a suspicion. */
function reasonOf(item: StreamItem): string {
  if (!v.is(withWhy, item)) return ''
  const { advice, evidence: seen } = item.why
  const last = seen.at(-1)?.text ?? ''
  const reason = item.kind === 'member-failed' && advice !== '' ? advice : last
  return reason === '' ? '' : `  ${visible(reason, 400)}`
}
