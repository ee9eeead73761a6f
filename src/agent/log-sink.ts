// Takes log lines and writes them to a file or pipe without blocking. It retries a failed write (a
// full disk, a slow reader, a closed terminal) for as long as the agent runs. Meanwhile it keeps
// lines up to a limit; it drops and counts those beyond.

import { write } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { codeOf, type LogSink, type LogTrouble } from './contract.ts'

const KEPT_BYTES_MAX = 1_048_576
/** Docker's log driver reads this much at a time, and would split longer writes. */
const CHUNK_BYTES_MAX = 16_384
const RETRY_MS = 250
const RETRY_BUSY_MS = 100
const FLUSH_MS = 500

export interface LineSinkOptions {
  /** Writes some of the bytes and returns how many, as `fs.write` does. */
  readonly write: (bytes: Uint8Array) => Promise<number>
  readonly wait?: (ms: number) => Promise<void>
  readonly keptBytesMax?: number
}

/** A sink over an open file. */
export function fileSink(file: number): LogSink {
  return new LineSink({ write: (bytes) => writeSome(file, bytes), wait: waitWithoutHolding })
}

function writeSome(file: number, bytes: Uint8Array): Promise<number> {
  return new Promise((resolve, reject) => {
    write(file, bytes, (error, count) => (error === null ? resolve(count) : reject(error)))
  })
}

/** A timer that does not keep the process from ending. */
async function waitWithoutHolding(ms: number): Promise<void> {
  await wait(ms, undefined, { ref: false })
}

export class LineSink implements LogSink {
  readonly #write: (bytes: Uint8Array) => Promise<number>
  readonly #wait: (ms: number) => Promise<void>
  readonly #keptBytesMax: number
  #lines: Uint8Array[] = []
  /** Bytes of these lines, and of those that are being written. */
  #keptBytes = 0
  #lostLines = 0
  /** Lines dropped since the last one that was kept. */
  #gapLines = 0
  #failure: string | undefined
  #tellGap: (lines: number, reason: string) => void = () => undefined
  #writing: Promise<void> | undefined
  /** Makes `flush` stop waiting. */
  #giveUp: () => void = () => undefined

  constructor({ write, wait = waitWithoutHolding, keptBytesMax }: LineSinkOptions) {
    this.#write = write
    this.#wait = wait
    this.#keptBytesMax = keptBytesMax ?? KEPT_BYTES_MAX
  }

  readonly write = (line: string): void => {
    const bytes = Buffer.from(line)
    // After one drop, drop all lines until the kept ones are written, so that there is one gap.
    if (this.#gapLines > 0 || this.#keptBytes + bytes.length > this.#keptBytesMax) {
      this.#lostLines += 1
      this.#gapLines += 1
      return
    }
    this.#lines.push(bytes)
    this.#keptBytes += bytes.length
    this.#writing ??= this.#writeAll()
  }

  /** Resolves when all is written, when a write fails (other than EAGAIN), or after 500 ms. */
  readonly flush = async (): Promise<void> => {
    if (this.#writing === undefined) return
    const over = new Promise<void>((resolve) => {
      this.#giveUp = resolve
    })
    await Promise.race([this.#writing, over, this.#wait(FLUSH_MS)])
  }

  readonly trouble = (): LogTrouble => ({ lostLines: this.#lostLines, failure: this.#failure })

  /** Calls the listener once lines can be written again after some were dropped. */
  readonly onGap = (listener: (lines: number, reason: string) => void): void => {
    this.#tellGap = listener
  }

  async #writeAll(): Promise<void> {
    let reason = ''
    while (this.#lines.length > 0) {
      const chunk = this.#takeChunk()
      reason = (await this.#writeWhole(chunk)) ?? reason
      this.#keptBytes -= chunk.length
      if (this.#lines.length === 0) this.#closeGap(reason)
    }
    this.#writing = undefined
  }

  #closeGap(reason: string): void {
    const lines = this.#gapLines
    this.#gapLines = 0
    if (lines > 0) this.#tellGap(lines, reason)
  }

  #takeChunk(): Uint8Array {
    let count = 0
    let sizeBytes = 0
    for (const { length } of this.#lines) {
      if (count > 0 && sizeBytes + length > CHUNK_BYTES_MAX) break
      sizeBytes += length
      count += 1
    }
    return Buffer.concat(this.#lines.splice(0, count))
  }

  /** Retries until every byte is written, so that no line is cut; returns why it had to wait. */
  async #writeWhole(chunk: Uint8Array): Promise<string | undefined> {
    let reason: string | undefined
    for (let at = 0; at < chunk.length;) {
      try {
        at += await this.#write(chunk.subarray(at))
        this.#failure = undefined
      } catch (error) {
        reason = codeOf(error)
        const isBusy = reason === 'EAGAIN'
        this.#failure = reason
        if (!isBusy) this.#giveUp()
        await this.#wait(isBusy ? RETRY_BUSY_MS : RETRY_MS)
      }
    }
    return reason
  }
}
