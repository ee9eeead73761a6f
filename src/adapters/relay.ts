// A subscription to what other members publish, for adapters that deliver their own messages locally.

import { MESSAGE_NAME_BYTES_MAX } from '../core/base/limits.ts'
import type { Node } from '../host/api/node-api.ts'
import { ofNode } from '../host/base/copies.ts'
import { type AdapterTopic, NO_RECEIPTS } from './publish.ts'
import { shortName } from './short-name.ts'
import { unpackValue } from './values.ts'
import { warn } from './warn.ts'

type Receive = (value: unknown, from: string) => void

export class Relay {
  readonly topic: AdapterTopic
  /** Resolves once messages will arrive, with the function that ends the subscription. */
  readonly subscribed: Promise<() => void>
  readonly #names: Set<string>
  #isOpen = true

  /** With `receipts`, the node's meta names the topic even in a large cluster, so that questions wait for it. */
  constructor(node: Node, name: string, receive: Receive, { receipts = false } = {}) {
    this.topic = node.topic(shortName(name, MESSAGE_NAME_BYTES_MAX), NO_RECEIPTS)
    this.#names = ofNode(node, 'topics of adapters', () => new Set())
    if (this.#names.has(this.topic.name)) {
      const advice = 'give each its own node, or its own `key` or `name`'
      warn(
        'two adapters on one node do not reach each other',
        `${this.topic.name}; ${advice}`,
        name,
      )
    }
    this.#names.add(this.topic.name)
    this.subscribed = (receipts ? node.topic(this.topic.name) : this.topic)
      .subscribe(({ from, payload }) =>
        this.#isOpen && from !== node.name ? receive(unpackValue(payload), from) : undefined,
      )
      .catch((error) => {
        warn('an adapter receives nothing from other members', error)
        return () => {}
      })
  }

  close(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#names.delete(this.topic.name)
    void this.subscribed.then((stop) => stop())
  }
}
