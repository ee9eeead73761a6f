// Records the scheduled runs of this process: the start, a sign of life each minute, and the end. A run that
// outlasts `leave()` has no table left to write to, so its records travel in the reports to its trustees.

import type { Millis } from '../../../core/index.ts'
import type { Clock } from '../../base/clock.ts'
import { Deadline } from '../../base/deadline.ts'
import { isObject } from '../../base/texts.ts'
import { isError } from '../../base/thrown.ts'
import { ERROR_TYPE, type JobRecord, type Run, recordOf } from './job-record.ts'
import { RENEW_MS } from './run-notes.ts'

export type EndRun = (result: 'succeeded' | 'failed' | 'interrupted', error?: unknown) => void

export interface OwnRunsParts {
  readonly clock: Clock
  readonly selfName: string
  readonly isLeaving: () => boolean
  readonly write: (record: JobRecord) => void
}

interface OwnRun {
  readonly job: string
  run: Run
}

export class OwnRuns {
  readonly #parts: OwnRunsParts
  /** The runs at work, and those that have ended since `leave()` began. */
  readonly #runs = new Set<OwnRun>()
  readonly #renewal: Deadline

  constructor(parts: OwnRunsParts) {
    this.#parts = parts
    this.#renewal = new Deadline(parts.clock, () => this.#renew())
  }

  begin(job: string, start: Pick<Run, 'plannedMs' | 'attempt' | 'token' | 'basis'>): EndRun {
    const { clock, isLeaving, selfName: member, write } = this.#parts
    const startMs = clock.now()
    const own: OwnRun = {
      job,
      run: { member, startMs, forMs: 0, result: 'started', ...start },
    }
    this.#runs.add(own)
    this.#renewal.by(startMs + RENEW_MS)
    write(this.#recordOf(own))
    return (result, error) => {
      const errorType = result === 'failed' ? typeOf(error) : undefined
      const forMs = Math.round(clock.now() - startMs)
      own.run = { member, startMs, forMs, result, errorType, ...start }
      if (!isLeaving()) this.#runs.delete(own)
      write(this.#recordOf(own))
    }
  }

  records(isWanted: (job: string) => boolean): readonly JobRecord[] {
    return [...this.#runs].filter(({ job }) => isWanted(job)).map((own) => this.#recordOf(own))
  }

  open(): readonly { readonly job: string; readonly plannedMs: Millis }[] {
    const open = [...this.#runs].filter(({ run }) => run.result === 'started')
    return open.map(({ job, run }) => ({ job, plannedMs: run.plannedMs }))
  }

  stop(): void {
    this.#renewal.stop()
  }

  #renew(): void {
    const { clock, write } = this.#parts
    for (const own of this.#runs) write(this.#recordOf(own))
    if (this.#runs.size > 0) this.#renewal.by(clock.now() + RENEW_MS)
  }

  #recordOf({ job, run }: OwnRun): JobRecord {
    const nowMs = this.#parts.clock.now()
    const isOpen = run.result === 'started'
    return recordOf(job, nowMs, isOpen ? { ...run, forMs: Math.floor(nowMs - run.startMs) } : run)
  }
}

/** The code of an error, or else its name. Any other text may hold a secret. */
function typeOf(error: unknown): string | undefined {
  if (!isObject(error)) return undefined
  try {
    const { code, name } = error as { readonly code?: unknown; readonly name?: unknown }
    // The name of another object may be that of a customer.
    const types = isError(error) ? [code, name] : [code]
    return types.find((type): type is string => typeof type === 'string' && ERROR_TYPE.test(type))
  } catch {
    // The scheduler must get the job's own error, not that of a getter.
    return undefined
  }
}
