// Keeps the log lines of all members that a rule may ask for.

import type { Logger } from 'hearsay'
import type { LoggerOf } from './processes.ts'

export interface Line {
  /** The member that has logged it. */
  readonly name: string
  readonly atMs: number
  readonly text: string
  readonly fields: object
}

export class Log {
  readonly warnings: Line[] = []
  /** The texts of the level debug, each once. */
  readonly details = new Set<string>()
  /** The storm sets this when its cluster has formed. */
  nowMs = () => 0
  readonly #copyTo: LoggerOf | undefined

  constructor(copyTo?: LoggerOf) {
    this.#copyTo = copyTo
  }

  readonly loggerOf: LoggerOf = (name) => {
    const copy = this.#copyTo?.(name)
    const at = (level: keyof Logger) => (fields: object, text: string) => {
      copy?.[level]?.(fields, text)
      if (level === 'warn') this.warnings.push({ name, atMs: this.nowMs(), text, fields })
      else if (level === 'debug') this.details.add(text)
    }
    return {
      trace: at('trace'),
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
    }
  }
}
