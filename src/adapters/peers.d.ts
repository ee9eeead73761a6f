// The parts of optional peers that adapters extend. They are declared here, so that the package
// builds without its peers; test/adapters compiles a program against their own types.

declare module 'socket.io-adapter' {
  export interface BroadcastFlags {
    readonly local?: boolean
    readonly timeout?: number
  }
  export interface BroadcastOptions {
    readonly rooms: ReadonlySet<string>
    readonly except?: ReadonlySet<string>
    readonly flags?: BroadcastFlags
  }
  export interface LocalSocket {
    readonly id: string
    readonly handshake: object
    readonly rooms: ReadonlySet<string>
    readonly data: unknown
  }
  export class Adapter {
    readonly nsp: {
      readonly name: string
      readonly server: { readonly opts?: { readonly connectionStateRecovery?: object } }
      _onServerSideEmit(packet: unknown[]): void
    }
    readonly rooms: ReadonlyMap<string, unknown>
    constructor(namespace: unknown)
    close(): void
    serverCount(): Promise<number>
    broadcast(packet: unknown, options: BroadcastOptions): void
    broadcastWithAck(
      packet: unknown,
      options: BroadcastOptions,
      onCount: (clients: number) => void,
      onAck: (value: unknown) => void,
    ): void
    addSockets(options: BroadcastOptions, rooms: readonly string[]): void
    delSockets(options: BroadcastOptions, rooms: readonly string[]): void
    disconnectSockets(options: BroadcastOptions, close: boolean): void
    fetchSockets(options: BroadcastOptions): Promise<unknown[]>
    serverSideEmit(packet: unknown[]): void
    persistSession(session: unknown): void
    restoreSession(id: string, offset: string): unknown
  }
  export class SessionAwareAdapter extends Adapter {}
}

declare module 'rate-limiter-flexible' {
  export class RateLimiterStoreAbstract {
    readonly points: number
    constructor(options: { readonly storeClient: unknown })
  }
}

declare module 'rate-limiter-flexible/lib/RateLimiterStoreAbstract.js' {
  import type { RateLimiterStoreAbstract } from 'rate-limiter-flexible'
  import type RateLimiterRes from 'rate-limiter-flexible/lib/RateLimiterRes.js'

  /** A limiter on a database: `T` is what its database answers. */
  abstract class Base<T = unknown> extends RateLimiterStoreAbstract {
    constructor(options: object)
    abstract _upsert(key: string, points: number, windowMs: number, isNew?: boolean): Promise<T>
    abstract _get(key: string): Promise<T | null>
    abstract _delete(key: string): Promise<boolean>
    abstract _getRateLimiterRes(key: string, added: number, stored: T): RateLimiterRes
  }

  export { Base as default }
}

declare module 'rate-limiter-flexible/lib/RateLimiterRes.js' {
  class RateLimiterRes {
    constructor(remaining: number, nextMs: number, consumed: number, isFirst: boolean)
  }

  export { RateLimiterRes as default }
}

declare module 'graphql-subscriptions' {
  export abstract class PubSubEngine {
    abstract publish(trigger: string, payload: unknown): Promise<void>
    abstract subscribe(
      trigger: string,
      listener: (payload: unknown) => void,
      options: object,
    ): Promise<number>
    abstract unsubscribe(id: number): void
    /** From version 3 on. */
    asyncIterableIterator<T>(triggers: string | readonly string[]): AsyncIterableIterator<T>
    /** Before version 3. */
    asyncIterator<T>(triggers: string | readonly string[]): AsyncIterableIterator<T>
  }
}

declare module 'mqemitter' {
  export type Message = Record<string, unknown> & { topic: string }
  export type Listener = (message: Message, done: () => void) => void
  export class MQEmitter {
    readonly closed: boolean
    constructor(options: object)
    on(topic: string, listener: Listener, done?: () => void): this
    removeListener(topic: string, listener: Listener, done?: () => void): this
    removeAllListeners(topic: string, done?: () => void): this
    emit(message: Message, done?: (error?: Error) => void): this
    close(done: () => void): this
  }
  export { MQEmitter as default }
}

declare module 'next/dist/server/lib/incremental-cache/file-system-cache.js' {
  /** What the module exports, as Node.js gives CommonJS to an import. */
  const exported: { readonly default: new (context: object) => unknown }

  export { exported as default }
}
