// Notices that this process cannot open another file or socket, and logs the next step. There is no
// other sign of it: without a free descriptor the system closes new connections and does not tell
// the process. So some time after a connection, this tests whether a file can still be opened.

import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { codeOf } from '../host/base/thrown.ts'
import { mayWarn } from '../host/base/warning-limit.ts'
import type { Logger } from '../host/index.ts'

/** Delay of the test; at most one runs in this time. Connections without an answer are still open then. */
const CHECK_AFTER_MS = 1_000

const STEP_BY_CODE: Readonly<Record<string, string>> = {
  EMFILE:
    'this process has reached its limit of open files: connections fail, packets still work; raise the limit (ulimit -n, LimitNOFILE= of systemd), or find out what keeps them open',
  ENFILE:
    'this machine has reached its limit of open files: connections fail, packets still work; raise fs.file-max, or find the process that keeps them open',
}

export interface FileWatchParts {
  readonly logger: Logger
  /** Milliseconds of a monotonic clock. */
  readonly now: () => number
  /** Opens something and closes it again; throws the error of the system. */
  readonly tryOne?: () => void
}

export class FileWatch {
  readonly #parts: FileWatchParts
  #timer: NodeJS.Timeout | undefined
  #heldBack = 0

  constructor(parts: FileWatchParts) {
    this.#parts = parts
  }

  /** To be called at a new connection: tests a second later whether a descriptor is free. */
  checkSoon(): void {
    this.#timer ??= setTimeout(() => this.#check(), CHECK_AFTER_MS).unref()
  }

  /** Takes any error of a socket; logs a line if files have run out. */
  failed(error: unknown): void {
    const code = codeOf(error)
    const step = STEP_BY_CODE[code]
    if (step !== undefined) this.#log(code, step)
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  #check(): void {
    this.#timer = undefined
    try {
      const { tryOne = tryDevNull } = this.#parts
      tryOne()
    } catch (error) {
      this.failed(error)
    }
  }

  #log(reason: string, step: string): void {
    const { logger, now } = this.#parts
    const heldBack = this.#heldBack++
    if (!mayWarn(logger, 'files', '', now())) return
    this.#heldBack = 0
    logger.error(heldBack > 0 ? { reason, heldBack } : { reason }, step)
  }
}

function tryDevNull(): void {
  closeSync(openSync(devNull, 'r'))
}
