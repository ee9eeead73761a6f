#!/usr/bin/env node
// The program: passes the process's streams, signals and clock to run.ts, and exits with its code.
// It decides nothing itself.

import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Parts } from './command.ts'
import { exits, type Io, type Sink } from './contract.ts'

const STANDARD_ERROR = 2
const LAST_WRITE_MS = 200

async function main(): Promise<void> {
  process.on('uncaughtException', fatal)
  process.on('unhandledRejection', fatal)
  // A reader that has ended, as in `hearsay members | head -1`, is no error.
  process.stdout.on('error', endQuietly)
  // Ignore a closed terminal, so that the agent can still leave the cluster.
  process.stderr.on('error', () => undefined)
  const [{ run }, { spawnWith, parentLink }, { realClock }] = await Promise.all([
    import('./run.ts'),
    import('./demo/children.ts'),
    import('../host/base/clock.ts'),
  ])
  const clock = realClock()
  const parts: Parts = {
    createNode: async (options, record) => {
      if (record === undefined) return await (await import('../index.ts')).createNode(options)
      return await (await import('../node/index.ts')).openRecordedNode(options, record)
    },
    spawnMember: spawnWith(fileURLToPath(import.meta.url)),
    spawnWorker: () =>
      spawnWith(fileURLToPath(new URL('./demo/large/worker.js', import.meta.url)))([]),
    parent: parentLink(),
    workerUrl: new URL('./sim/worker.js', import.meta.url),
    pagesUrl: new URL('../web/', import.meta.url),
  }
  const code = await run(process.argv.slice(2), processIo(clock), parts)
  // After an interruption, do not wait long for a slow reader.
  if (code === exits.interrupted) setTimeout(() => process.exit(code), LAST_WRITE_MS)
  await flushed()
  process.exit(code)
}

function processIo(clock: { now: () => number; wallOffset: () => number }): Io {
  return {
    out: sinkOf(process.stdout),
    err: sinkOf(process.stderr),
    openLog: async () => (await import('./log-sink.ts')).fileSink(STANDARD_ERROR),
    env: process.env,
    platform: process.platform,
    nowMs: () => clock.now() + clock.wallOffset(),
    readInput: async (limits) =>
      await (await import('./terminal/input.ts')).readAtMost(process.stdin, limits),
    // Node opens the standard input at its first use, and few commands need it.
    get ask() {
      return process.stdin.isTTY === true && process.stderr.isTTY === true ? ask : undefined
    },
    onSignal: (signal, listener) => {
      // On Windows, SIGHUP only means that the console closes, which ends the process anyway.
      if (process.platform === 'win32' && signal === 'SIGHUP') return () => undefined
      process.on(signal, listener)
      return () => process.off(signal, listener)
    },
  }
}

function sinkOf(stream: NodeJS.WriteStream & { readonly fd: number }): Sink {
  return {
    write: (text) => void stream.write(text),
    writeBytes: (bytes) => void stream.write(bytes),
    caughtUp: async (signal) => {
      if (stream.writableNeedDrain) await once(stream, 'drain', { signal })
    },
    makePrivate: () => {
      const { fchmodSync, fstatSync } = process.getBuiltinModule('node:fs')
      if (process.platform !== 'win32' && fstatSync(stream.fd).isFile())
        fchmodSync(stream.fd, 0o600)
    },
    isTerminal: stream.isTTY === true,
    // Read the size each time, since a terminal can be resized; 0 means that it is unknown.
    get columns() {
      return stream.columns || 80
    },
    get rows() {
      return stream.rows || 24
    },
  }
}

async function ask(question: string, signal: AbortSignal): Promise<string> {
  const { createInterface } = await import('node:readline/promises')
  const reader = createInterface({ input: process.stdin, output: process.stderr })
  const ending = new AbortController()
  const ends = AbortSignal.any([signal, ending.signal])
  // The prompt receives Ctrl-C before the process does, so pass it on to the process's listeners.
  reader.once('SIGINT', () => process.emit('SIGINT', 'SIGINT'))
  // Ctrl-D closes the input: there will be no answer.
  reader.once('close', () => ending.abort())
  try {
    return await reader.question(question, { signal: ends })
  } catch (error) {
    if (!ends.aborted) throw error
    return ''
  } finally {
    reader.close()
  }
}

async function flushed(): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise<void>((resolve) => stream.write('', () => resolve()))
  }
}

function endQuietly(error: Error): void {
  if ('code' in error && error.code === 'EPIPE') process.exit(exits.done)
  // An error of the system, such as a full disk, is no internal error.
  if (!('syscall' in error)) fatal(error)
  process.stderr.write(`error: cannot write the output: ${error.message}\n`)
  process.exit(exits.failed)
}

function fatal(error: unknown): void {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
  process.stderr.write(`hearsay: internal error; please report it with these lines\n${text}\n`)
  process.exit(exits.uncaught)
}

main().catch(fatal)
