// Writes the changed pages of this node as leases, and repeats writes that fail. An empty page is
// written like any other, so users who come and go leave no tombstones.

import { HearsayError, type Millis } from '../../../core/index.ts'
import type { Logger } from '../../api/node-api.ts'
import type { SharedMap } from '../../api/shared-kinds-api.ts'
import type { Alarm, Clock } from '../../base/clock.ts'
import { codeOf, messageOf } from '../../base/thrown.ts'
import { type Page, textOf } from './own-pages.ts'

/** Changes within this time share one write of their page. */
const GATHER_MS = 10
const RETRY_MS = 1000

interface PageWriterParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly map: SharedMap<string>
}

export class PageWriter {
  readonly #parts: PageWriterParts
  readonly #alarm: Alarm
  readonly #changed = new Set<Page>()
  /** The pages whose last write has failed. */
  readonly #errorByPage = new Map<Page, unknown>()
  #isClosed = false

  constructor(parts: PageWriterParts) {
    this.#parts = parts
    this.#alarm = parts.clock.alarm(() => this.#flush())
  }

  schedule(page: Page, afterMs: Millis = GATHER_MS): void {
    if (this.#isClosed) return
    if (this.#changed.size === 0) this.#alarm.set(this.#parts.clock.now() + afterMs)
    this.#changed.add(page)
  }

  /** Throws while writes fail for a reason that does not pass by itself. */
  checkWritable(): void {
    const [cause] = this.#errorByPage.values()
    const code = codeOf(cause)
    if (code !== 'HEARSAY_NO_ROOM' && code !== 'HEARSAY_NOT_SHARING') return
    throw new HearsayError(code, `presence cannot be shared: ${messageOf(cause)}`, { cause })
  }

  close(): void {
    this.#isClosed = true
    this.#alarm.clear()
  }

  #flush(): void {
    const pages = [...this.#changed]
    this.#changed.clear()
    for (const page of pages) this.#write(page).catch((error) => this.#retry(page, error))
  }

  async #write(page: Page): Promise<void> {
    try {
      await this.#parts.map.set(page.key, textOf(page), { lease: true, acks: 1 })
    } catch (error) {
      // The page is shared, and no later run needs it.
      if (codeOf(error) !== 'HEARSAY_DISK_FAILED') throw error
    }
    this.#errorByPage.delete(page)
  }

  #retry(page: Page, error: unknown): void {
    // Other members drop all pages of a node that leaves.
    if (this.#isClosed || codeOf(error) === 'HEARSAY_LEFT') return
    if (this.#errorByPage.size === 0) {
      const text = 'changes of presence do not reach other members; this node retries each second'
      this.#parts.logger.warn({ reason: messageOf(error) }, text)
    }
    this.#errorByPage.set(page, error)
    this.schedule(page, RETRY_MS)
  }
}
