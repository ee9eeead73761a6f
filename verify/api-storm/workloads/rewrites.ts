// Checks that a delete leaves the writes that follow it: a member sees a delete in its watch, and writes the key again.

import type { Node } from 'hearsay'
import { pick } from '../plan.ts'
import { type Call, isReady, type MakeWorkload, type Run } from '../world.ts'
import { mayEnd } from './causality.ts'

const NAME = 'rewrites'

interface Kind {
  write(node: Node, key: string): Promise<{ readonly acked: number }>
  remove(node: Node, key: string): Promise<unknown>
  has(node: Node, key: string): boolean
  watch(node: Node, key: string): AsyncIterable<unknown>
}

const setKind = (remove: Kind['remove']): Kind => ({
  write: ({ state }, key) => state.set(key).add('1'),
  remove,
  has: ({ state }, key) => state.set(key).has('1'),
  watch: ({ state }, key) => state.set(key).watch({ initial: true }),
})

const KINDS: readonly Kind[] = [
  {
    write: ({ state }, key) => state.map(NAME).set(key, 1),
    remove: ({ state }, key) => state.map(NAME).delete(key),
    has: ({ state }, key) => state.map(NAME).has(key),
    watch: ({ state }, prefix) => state.map(NAME).watch({ prefix, initial: true }),
  },
  {
    write: ({ state }, key) => state.multi(NAME).set(key, 1),
    remove: ({ state }, key) => state.multi(NAME).delete(key),
    has: ({ state }, key) => state.multi(NAME).get(key).length > 0,
    watch: ({ state }, prefix) => state.multi(NAME).watch({ prefix, initial: true }),
  },
  {
    write: ({ state }, key) => state.counter(key).add(),
    remove: ({ state }, key) => state.counter(key).delete(),
    has: ({ state }, key) => state.counter(key).value > 0,
    watch: ({ state }, key) => state.counter(key).watch({ initial: true }),
  },
  setKind(({ state }, key) => state.set(key).remove('1')),
  setKind(({ state }, key) => state.set(key).clear()),
]

interface Rewrite {
  readonly kind: Kind
  readonly key: string
  readonly call: Call<{ readonly acked: number }>
}

export const rewrites: MakeWorkload = (world, random) => {
  const all: Rewrite[] = []
  let keys = 0

  /** The delete begins once the watcher has the key. */
  async function watch(kind: Kind, key: string, watcher: Run, deleter: Run): Promise<void> {
    let isDeleting = false
    for await (const _ of kind.watch(watcher.node, key)) {
      if (!world.callers.includes(watcher)) return
      const has = kind.has(watcher.node, key)
      if (isDeleting && !has) {
        const call = world.call(watcher, 'write after a seen delete', () =>
          kind.write(watcher.node, key),
        )
        return void all.push({ kind, key, call })
      }
      if (isDeleting || !has) continue
      if (!world.callers.includes(deleter)) return
      isDeleting = true
      world.call(deleter, 'watched delete', () => kind.remove(deleter.node, key))
    }
  }

  return {
    start() {},
    act(run) {
      const [kind, watcher, key] = [
        pick(random, KINDS),
        pick(random, world.callers),
        `${NAME} ${keys++}.`,
      ]
      if (!isReady(run) || !isReady(watcher)) return
      world.call(run, 'write before a watched delete', () => kind.write(run.node, key))
      // A watch throws when its node has ended.
      watch(kind, key, watcher, run).catch(() => {})
    },
    check() {
      const reader = world.callers.find(isReady)?.node
      for (const { call, key, kind } of all) {
        if (reader === undefined || call.value === undefined || mayEnd(world, call)) continue
        world.checkThat(
          'write after a delete stays',
          'order',
          call,
          kind.has(reader, key),
          'is gone',
        )
      }
    },
  }
}
