// Loads further copies of the package from its sources, and wraps nodes as frameworks do.

import { vi } from 'vitest'

/** Evaluates all modules anew, as a second bundle or a hot reload does. */
export async function newCopy() {
  vi.resetModules()
  return {
    main: await import('../../../src/index.ts'),
    core: await import('../../../src/core/public.ts'),
    wire: await import('../../../src/core/wire/public.ts'),
    sim: await import('../../../src/sim/public.ts'),
    state: await import('../../../src/state/index.ts'),
    node: await import('../../../src/node/index.ts'),
    agent: await import('../../../src/agent/index.ts'),
    health: await import('../../../src/agent/health.ts'),
    testing: await import('../../../src/testing/index.ts'),
    otel: await import('../../../src/adapters/otel.ts'),
    postgres: await import('../../../src/adapters/postgres.ts'),
    next: await import('../../../src/adapters/next.ts'),
    ...(await adapters()),
  }
}

export async function adapters() {
  return {
    once: await import('../../../src/adapters/once.ts'),
    socketio: await import('../../../src/adapters/socketio.ts'),
    limits: await import('../../../src/adapters/limits.ts'),
    flexible: await import('../../../src/adapters/limits/flexible.ts'),
    graphql: await import('../../../src/adapters/graphql.ts'),
    mqemitter: await import('../../../src/adapters/mqemitter.ts'),
  }
}

export type Copy = Awaited<ReturnType<typeof newCopy>>

/** Like the reactive objects of Vue: it also wraps each object that it returns, except promises and frozen ones. */
export function deepProxy<T extends object>(target: T): T {
  return new Proxy(target, {
    get(_, key, receiver) {
      const value: unknown = Reflect.get(target, key, receiver)
      const isPlain = typeof value === 'object' && value !== null && !(value instanceof Promise)
      return isPlain && !Object.isFrozen(value) ? deepProxy(value) : value
    },
  })
}

/** Like a wrapper for metrics: it puts the name of each called method into a text, which throws for a symbol. */
export function namingProxy<T extends object>(wrapped: T, target: object = wrapped): T {
  const calls: string[] = []
  return new Proxy(target as T, {
    get(_, key, receiver) {
      const value: unknown = Reflect.get(wrapped, key, receiver)
      if (typeof value !== 'function') return value
      return (...values: unknown[]) => {
        calls.push(`hearsay.${key as string}`)
        return value.apply(wrapped, values)
      }
    },
  })
}

/** Like a wrapper for the calls of `node.state` and its like. It leaves the node's own methods as they are. */
export function groupProxy<T extends object>(
  target: T,
  wrap: (call: () => unknown, group: string) => unknown,
): T {
  return new Proxy(target, {
    get(_, group, receiver) {
      const value = Reflect.get(target, group, receiver) as object | undefined
      if (value?.constructor !== Object) return value
      return new Proxy(value, {
        get: (methods, key) => () => wrap(Reflect.get(methods, key), group as string),
      })
    },
  })
}
