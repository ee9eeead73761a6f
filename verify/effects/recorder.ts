// Hashes what cores and hosts do during one seed. It wraps public methods of the core and of the virtual
// network, so it depends on no inner layout. Only one recorder can run in a thread at a time.

import { inspect } from 'node:util'
import type { Logger } from 'hearsay'
import { Core } from 'hearsay/core'
import { Network, Streams } from '#internal/sim'
import { type Call, World } from '../api-storm/world.ts'
import { hashOf, mix } from './hash.ts'

/** Separate hashes show what kind of behaviour has changed. */
type Column = 'cores' | 'log' | 'network' | 'calls'

export type Trace = (line: string) => void

const ON_ONE_LINE = { depth: 8, sorted: true, compact: true, breakLength: Number.POSITIVE_INFINITY }
const STACK_FRAMES = /\n\s+at .*/g

export class Recorder {
  readonly #hashes: Partial<Record<Column, number>> = { cores: 0, log: 0 }
  readonly #undo: (() => void)[] = []
  readonly #calls: Call<unknown>[] = []
  readonly #trace: Trace | undefined
  #network: Network | undefined

  constructor(trace?: Trace) {
    this.#trace = trace
    this.#after(Core.prototype, 'step', ({ config, deadline }, [now], effects) => {
      this.#add('cores', [now, config.name, deadline])
      for (const effect of effects) {
        if (effect.kind === 'notify' && effect.notice.kind === 'log')
          this.#add('log', [now, config.name, effect.notice])
        else this.#add('cores', effect)
      }
    })
  }

  /** Also records the traffic of whole nodes, and the calls of their applications. */
  watchHosts(): void {
    const addresses = new WeakMap<object, unknown>()
    this.#after(Network.prototype, 'attach', (network, [address, receiver]) => {
      this.#network = network
      addresses.set(receiver, address)
    })
    for (const method of ['send', 'detach'] as const)
      this.#after(Network.prototype, method, (_, args) => this.#addNow('network', method, args))
    for (const method of ['open', 'write', 'close'] as const) {
      this.#after(Streams.prototype, method, (_, [receiver, ...args]) =>
        this.#addNow('network', method, addresses.get(receiver), args),
      )
    }
    this.#after(World.prototype, 'call', (_world, _args, call) => this.#calls.push(call))
  }

  readonly loggerOf = (name: string): Logger => {
    const at = (level: string) => (fields: unknown, text?: string) =>
      this.#addNow('log', name, level, fields, text?.replace(STACK_FRAMES, ''))
    return {
      trace: at('trace'),
      debug: at('debug'),
      info: at('info'),
      warn: at('warn'),
      error: at('error'),
    }
  }

  addOutcomes(outcomes: readonly unknown[]): void {
    for (const outcome of outcomes) this.#add('calls', outcome)
  }

  /** Restores the wrapped methods, and returns the hashes. */
  end(): Readonly<Record<string, string>> {
    for (const undo of this.#undo) undo()
    for (const { atMs, run, what, settledMs, error } of this.#calls)
      this.#add('calls', [atMs, run.id, what, settledMs, error?.message])
    return Object.fromEntries(Object.entries(this.#hashes).map(([key, hash]) => [key, hex(hash)]))
  }

  #addNow(column: Column, ...values: readonly unknown[]): void {
    this.#add(column, [this.#network?.agenda.nowMs, values])
  }

  #add(column: Column, value: unknown): void {
    const hash = hashOf(value)
    this.#hashes[column] = mix(this.#hashes[column] ?? 0, hash)
    this.#trace?.(`${column} ${hex(hash)} ${inspect(value, ON_ONE_LINE).replace(STACK_FRAMES, '')}`)
  }

  #after<K extends string, T extends Record<K, (...args: never[]) => unknown>>(
    prototype: T,
    method: K,
    observe: (self: T, args: Parameters<T[K]>, result: ReturnType<T[K]>) => void,
  ): void {
    const original = prototype[method]
    function observed(this: T, ...args: Parameters<T[K]>) {
      const result = original.apply(this, args) as ReturnType<T[K]>
      observe(this, args, result)
      return result
    }
    Object.assign(prototype, { [method]: observed })
    this.#undo.push(() => Object.assign(prototype, { [method]: original }))
  }
}

function hex(hash: number): string {
  return (hash >>> 0).toString(16).padStart(8, '0')
}
