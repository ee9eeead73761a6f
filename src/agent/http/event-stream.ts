// One stream of server-sent events. It reads from its position in the event log whenever the reader
// has room. The reader gets its position with the first bytes, so that it can resume after any
// break. Regular comments let both ends notice a dead connection.

import type { Cursor, EventLog, LoggedItem } from './event-log.ts'

/** A reader holds about so many characters of its own, however large the items are. */
const CHUNK_LENGTH = 32_768

export interface StreamOptions {
  readonly log: EventLog
  readonly lastId: string | undefined
  /** Selects the items to send, beside every `gap` without a subject; all if undefined. */
  readonly isWanted?: ((item: LoggedItem) => boolean) | undefined
  /** Items to send before the rest; created as they are read, since they may be many. */
  readonly first?: Iterator<LoggedItem, undefined> | undefined
  readonly heartbeatMs: number
  /** The stream ends if its body is still unread after this time. */
  readonly unreadMs: number
  /** Aborts when the caller has closed the connection. */
  readonly signal: AbortSignal
  /** Called once, when the stream has ended. */
  readonly onEnd: () => void
}

/** Builds the body of an event stream. */
export function eventStream(options: StreamOptions): ReadableStream<Uint8Array> {
  const { log, onEnd } = options
  const cursor = log.cursor(options.lastId)
  const ending = new AbortController()
  const encoder = new TextEncoder()
  let isEnded = false
  const end = () => {
    if (isEnded) return
    isEnded = true
    clearTimeout(unread)
    options.signal.removeEventListener('abort', end)
    ending.abort()
    onEnd()
  }
  // A body that is dropped without being cancelled would count as an open stream for ever.
  const unread = setTimeout(end, options.unreadMs)
  unread.unref()
  options.signal.addEventListener('abort', end)
  const texts = textsOf(cursor, options)
  const next = (): string => {
    try {
      return chunkOf(texts)
    } catch (error) {
      // The reader does not cancel a stream that has failed, so end it here.
      end()
      throw error
    }
  }

  return new ReadableStream<Uint8Array>(
    {
      start: (controller) => {
        const id = options.first === undefined ? cursor.id : log.lostId
        controller.enqueue(encoder.encode(`retry: 2000\n${cursorFrame(id)}`))
      },
      pull: async (controller) => {
        clearTimeout(unread)
        for (;;) {
          const frames = next()
          if (frames !== '') return controller.enqueue(encoder.encode(frames))
          if (log.isClosed || ending.signal.aborted) {
            end()
            return controller.close()
          }
          const woken = await changedOrIdle(log, ending.signal, options.heartbeatMs)
          // Items that this reader did not want have moved its position, so send it again.
          if (!woken) {
            return controller.enqueue(encoder.encode(`: still here\n${cursorFrame(cursor.id)}`))
          }
        }
      },
      cancel: end,
    },
    // Read nothing ahead: waiting items stay in the log, which all streams share.
    { highWaterMark: 0 },
  )
}

/** Yields the text of the stream in pieces, and an empty one whenever the reader has caught up. */
function* textsOf(
  cursor: Cursor,
  { first, isWanted = () => true }: StreamOptions,
): Generator<string, never> {
  if (first !== undefined) {
    for (let item = first.next().value; item; item = first.next().value) yield* frame(item)
    yield cursorFrame(cursor.id)
  }
  for (;;) {
    const items = cursor.take(1)
    if (items.length === 0) yield ''
    for (const item of items) {
      if ((item.kind === 'gap' && item.subject === undefined) || isWanted(item)) yield* frame(item)
    }
  }
}

function chunkOf(texts: Iterator<string, never>): string {
  let chunk = ''
  while (chunk.length < CHUNK_LENGTH) {
    const { value } = texts.next()
    if (value === '') break
    chunk += value
  }
  return chunk
}

/** Sends a position without an event: browsers store the id and call no listener. */
function cursorFrame(id: string): string {
  return `id: ${id}\n\n`
}

function* frame({ id, kind, json }: LoggedItem): Generator<string> {
  yield `${id === undefined ? '' : `id: ${id}\n`}event: ${kind}\ndata: `
  for (let at = 0, end = 0; at < json.length; at = end) {
    end = at + CHUNK_LENGTH
    // Half of a surrogate pair cannot be encoded.
    if ((json.codePointAt(end - 1) ?? 0) > 0xffff) end++
    yield json.slice(at, end)
  }
  yield '\n\n'
}

async function changedOrIdle(log: EventLog, signal: AbortSignal, idleMs: number): Promise<boolean> {
  const waiting = new AbortController()
  let isIdle = false
  const timer = setTimeout(() => {
    isIdle = true
    waiting.abort()
  }, idleMs)
  timer.unref()
  await log.changed(AbortSignal.any([signal, waiting.signal]))
  clearTimeout(timer)
  return !isIdle
}
