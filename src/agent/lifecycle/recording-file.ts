// The file that `hearsay agent --record` writes. Only its owner can read it, since it contains all
// that the member receives. Beyond the size limit it keeps the beginning, which a replay needs.

import {
  accessSync,
  constants,
  createWriteStream,
  existsSync,
  openSync,
  type WriteStream,
} from 'node:fs'
import { dirname } from 'node:path'
import { CommandError, exits, reasonOf } from '../contract.ts'
import { visible } from '../terminal/text.ts'

/** The size limit of a recording; `sim replay` refuses larger files. */
export const RECORDING_BYTES_MAX = 256 * 1024 * 1024

export class RecordingFile {
  readonly #stream: WriteStream
  #bytesLeft = RECORDING_BYTES_MAX

  /** Throws exit 2 if the file exists already or cannot be made. */
  constructor(path: string) {
    this.#stream = createWriteStream(path, { fd: openNew(path) })
    // A full disk ends only the recording, not the member.
    this.#stream.on('error', () => {
      this.#bytesLeft = 0
    })
  }

  /** Writes one line, or drops it beyond the size limit. May be called without its object. */
  readonly write = (line: string): void => {
    this.#bytesLeft -= Buffer.byteLength(line) + 1
    if (this.#bytesLeft >= 0) this.#stream.write(`${line}\n`)
    else this.#bytesLeft = -1
  }

  /** Resolves when every line is written. */
  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#stream.once('close', resolve)
      this.#stream.end()
      if (this.#stream.closed) resolve()
    })
  }
}

/** Throws the same errors as the constructor, and makes no file. */
export function checkRecordingPath(path: string): void {
  orRefuse(path, () => {
    if (existsSync(path)) throw new Error('the file exists already')
    accessSync(dirname(path), constants.W_OK)
  })
}

function openNew(path: string): number {
  return orRefuse(path, () => openSync(path, 'wx', 0o600))
}

function orRefuse<T>(path: string, open: () => T): T {
  try {
    return open()
  } catch (error) {
    const what = `--record ${visible(path)} cannot be created: ${reasonOf(error)}`
    throw new CommandError(exits.usage, what, 'give the name of a new file', error)
  }
}
