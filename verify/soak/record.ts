// The record of a soak: one file of JSON lines, to which all processes append synchronously.
// So the lines have the order in which things happened, and a kill loses none.

import { appendFileSync, readFileSync } from 'node:fs'

/** The name of the process that is never replaced. */
export const LASTING = 'lasting'

export interface Sample {
  readonly heapBytes: number
  /** The part of the heap that is compiled code, with its metadata. */
  readonly codeBytes: number
  /** Buffers and other memory outside the heap. */
  readonly externalBytes: number
  readonly rssBytes: number
  readonly descriptors: number
  readonly cpuMs: number
  readonly bytesBySpace: Readonly<Record<string, number>>
  readonly metrics: Readonly<Record<string, number>>
}

export type Fact =
  | { readonly kind: 'spawn' | 'ready' | 'stop' | 'kill' | 'over' }
  | { readonly kind: 'exit'; readonly status: number | string }
  | { readonly kind: 'calls'; readonly count: number }
  /** The event loop was late, by the service's own measure. */
  | { readonly kind: 'stall'; readonly ms: number }
  /** A call that began at `sinceMs` has rejected. */
  | { readonly kind: 'failure'; readonly sinceMs: number; readonly text: string }
  /** A `wrong` result is one that no fault excuses. */
  | { readonly kind: 'wrong' | 'warning'; readonly text: string }
  /** A job is `due`. Jobs, sections of locks and singletons `begin` and `end`. */
  | { readonly kind: 'due' | 'begin' | 'end'; readonly key: string }
  | ({ readonly kind: 'sample' } & Sample)

/** `of` names a process. A restart keeps the name of the member, but is another process. */
export type Entry = Fact & { readonly atMs: number; readonly of: string }
export type Note = (fact: Fact) => void

export function recorder(file: string, of: string): Note {
  return (fact) => appendFileSync(file, `${JSON.stringify({ atMs: Date.now(), of, ...fact })}\n`)
}

/** Leaves out a last line that is still being written. */
export function readRecord(file: string): readonly Entry[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1)
  return lines.map((line) => JSON.parse(line))
}

export function entriesOf<Kind extends Fact['kind']>(record: readonly Entry[], kind: Kind) {
  return record.filter((entry): entry is Entry & { kind: Kind } => entry.kind === kind)
}
