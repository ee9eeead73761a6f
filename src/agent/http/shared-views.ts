// Converts the library's types for shared maps to JSON, without any decision.

import { createHash } from 'node:crypto'
import type { MapChange, MapEntry, SharedMap } from '../../host/api/shared-kinds-api.ts'
import { apiVersion } from '../contract.ts'
import { timestamp } from '../terminal/time.ts'
import type { StreamItem } from './shapes.ts'
import type { ListedSharedKey, SharedKeyJson } from './shared-shapes.ts'
import { expiresText, previewOf, valueJson } from './state-views.ts'

type Entry = MapEntry<Uint8Array>

/** Reads a key with its value and its last write; undefined if it does not exist. */
export function entryOf(map: SharedMap<Uint8Array>, key: string): Entry | undefined {
  const [value, meta] = [map.get(key), map.meta(key)]
  return value && meta && { key, value, ...meta }
}

/** Converts a key with its value. */
export function sharedKeyJson(map: string, entry: Entry): SharedKeyJson {
  const { key, value } = entry
  return { apiVersion, kind: 'SharedKey', map, key, ...fieldsOf(entry), hash: hashOf(value) }
}

/** Equal values have one hash, so a writer that only renews a key causes no conflict. */
export function hashOf(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('hex')
}

/** Converts a key for a list, with only a preview of its value. */
export function listedSharedKeyJson(entry: Entry): ListedSharedKey {
  const { key, value } = entry
  return { key, sizeBytes: value.length, preview: previewOf(value), ...writtenOf(entry) }
}

/** Converts a change to an item of the watch stream. */
export function sharedChangeJson(
  map: string,
  change: MapChange<Uint8Array>,
  seen: { readonly at: string; readonly seenBy: string },
): StreamItem {
  if (change.kind === 'gap') return { apiVersion, kind: 'gap', ...seen, missed: change.missed }
  const base = { apiVersion, kind: `shared-${change.kind}`, ...seen, map, key: change.key } as const
  return change.kind === 'set' ? { ...base, ...fieldsOf(change) } : base
}

function fieldsOf(entry: Entry) {
  return { ...valueJson(entry.value), ...writtenOf(entry) }
}

function writtenOf({ writer, writtenMs, slots, expiresMs, lease }: Entry) {
  return { writer, written: timestamp(writtenMs), slots, expires: expiresText(expiresMs), lease }
}
