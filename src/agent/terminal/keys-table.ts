// The tables of `hearsay kv ls`.

import type { ListedSharedKey } from '../http/shared-shapes.ts'
import type { ListedKey } from '../http/state-shapes.ts'
import { sizeText } from '../size-text.ts'
import type { Cell, Table } from './table.ts'
import { ageText, parseTimestamp } from './time.ts'

/** Builds the table of members' own keys, with the time that each has left as of `at`. */
export function ownKeysTable(keys: readonly ListedKey[], at: string): Table {
  const rows = keys.map((item): readonly (Cell | string)[] => [
    item.key,
    item.node,
    String(item.version),
    ...sizeAndValue(item, at),
  ])
  return { columns: ['KEY', 'NODE', 'VERSION', 'SIZE', 'ENDS IN', 'VALUE'], rows }
}

/** Builds the table of a shared map's keys, with their last writers and their ages as of `at`. */
export function sharedKeysTable(keys: readonly ListedSharedKey[], at: string): Table {
  const rows = keys.map((item): readonly (Cell | string)[] => [
    item.key,
    item.writer,
    ageText(parseTimestamp(at) - parseTimestamp(item.written)),
    ...sizeAndValue(item, at, item.lease),
  ])
  return { columns: ['KEY', 'WRITER', 'AGE', 'SIZE', 'ENDS IN', 'VALUE'], rows }
}

function sizeAndValue(
  { sizeBytes, expires, preview }: Pick<ListedKey, 'sizeBytes' | 'expires' | 'preview'>,
  at: string,
  isLease = false,
): readonly (Cell | string)[] {
  const ends = expires === null ? [] : [ageText(parseTimestamp(expires) - parseTimestamp(at))]
  return [
    sizeText(sizeBytes),
    [...ends, ...(isLease ? ['lease'] : [])].join(', ') || '-',
    preview === null ? { text: 'bytes', shade: 'dim' } : preview,
  ]
}
