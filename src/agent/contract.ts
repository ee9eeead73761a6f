// The contract of the command line with its callers: exit codes, the error that carries one, and
// `Io`. Commands reach everything outside the agent through `Io`, so that tests can run them
// in-process and read their output.

import type { InputLimits } from './terminal/input.ts'

/** The exit codes that scripts can rely on. */
export const exits = {
  done: 0,
  failed: 1,
  usage: 2,
  noAgent: 3,
  /** Some members did not answer or refused; they are listed. */
  partly: 4,
  timedOut: 5,
  unknown: 6,
  /** Token, cluster label or encryption key. */
  refused: 7,
  uncaught: 70,
  interrupted: 130,
} as const

export type Exit = (typeof exits)[keyof typeof exits]

/** Longest wait for other members that the HTTP API accepts. */
export const WAIT_MS_MAX = 60_000
/** Default timeout of a published message or a request. */
export const SEND_MS = 10_000
export const DEFAULT_HTTP_PORT = 7980

/** An error that prints as one line with a next step, and that sets the exit code. */
export class CommandError extends Error {
  readonly exit: Exit
  /** The next step, printed on a line of its own. */
  readonly hint: string | undefined

  constructor(exit: Exit, message: string, hint?: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause })
    this.name = 'CommandError'
    this.exit = exit
    this.hint = hint
  }
}

export { codeOf, messageOf as reasonOf } from '../host/base/thrown.ts'

/** A text output, such as standard output. */
export interface Sink {
  readonly write: (text: string) => void
  /** Bytes as they are, for pipes and files. */
  readonly writeBytes: (bytes: Uint8Array) => void
  /** Resolves when a slow reader has caught up; rejects if the signal aborts first. */
  readonly caughtUp: (signal: AbortSignal) => Promise<void>
  /** If the output is a file, takes all rights from other users. */
  readonly makePrivate?: () => void
  readonly isTerminal: boolean
  /** The present width in columns; 80 if unknown. */
  readonly columns: number
  /** The present height in rows; 24 if unknown. */
  readonly rows: number
}

export interface LogSink {
  readonly write: (line: string) => void
  /** Resolves when every line is written, or cannot be. */
  readonly flush: () => Promise<void>
  readonly trouble?: () => LogTrouble
  /** Calls the listener when lines can be written again after some were dropped. */
  readonly onGap?: (listener: (lines: number, reason: string) => void) => void
}

/** Counts the log lines that could not be written, and names the reason. */
export interface LogTrouble {
  /** Lines dropped since the start. */
  readonly lostLines: number
  /** The system's error code of the last write, such as ENOSPC; undefined if it succeeded. */
  readonly failure: string | undefined
}

export type Environment = Readonly<Record<string, string | undefined>>
export type Signal = 'SIGINT' | 'SIGTERM' | 'SIGHUP'

/** Everything outside the agent that a command may use. */
export interface Io {
  readonly out: Sink
  readonly err: Sink
  /** Opens the log for whole lines. It never blocks: without a reader it drops lines and counts them. */
  readonly openLog: () => Promise<LogSink>
  readonly env: Environment
  readonly platform: NodeJS.Platform
  /** Unix time in milliseconds. */
  readonly nowMs: () => number
  /** All of standard input, empty if there is none; undefined if it is beyond the limit. */
  readonly readInput: (limits: InputLimits) => Promise<Uint8Array | undefined>
  /** Asks a question on the terminal; undefined if there is none. */
  readonly ask: ((question: string, signal: AbortSignal) => Promise<string>) | undefined
  /** Calls the listener at each signal; returns a function that removes it. */
  readonly onSignal: (signal: Signal, listener: () => void) => () => void
}

/** The version of all JSON formats; later releases only add fields. */
export const apiVersion = 'hearsay/v1'
