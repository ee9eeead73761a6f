// A subscription to what other members publish, for adapters that deliver their own messages locally.

import { MESSAGE_NAME_BYTES_MAX } from '../core/base/limits.ts'
import type { Node } from '../host/api/node-api.ts'
import { ofNode } from '../host/base/copies.ts'
import { configError, show } from '../host/base/texts.ts'
import { type AdapterTopic, NO_RECEIPTS } from './publish.ts'
import { shortName } from './short-name.ts'
import { unpackValue } from './values.ts'
import { warn } from './warn.ts'

type Receive = (value: unknown, from: string) => void

interface RelayOptions {
  /** The node's meta names the topic even in a large cluster, so that questions wait for it. */
  readonly receipts?: boolean
  /** Only the same owner may open a name again. Socket.IO replaces the adapter of a namespace without closing it. */
  readonly owner?: object
}

export class Relay {
  readonly topic: AdapterTopic
  /** Resolves once messages will arrive, with the function that ends the subscription. */
  readonly subscribed: Promise<() => void>
  readonly #ownerByName: Map<string, object>
  #isOpen = true

  constructor(
    node: Node,
    name: string,
    receive: Receive,
    { receipts = false, owner = {} }: RelayOptions = {},
  ) {
    this.topic = node.topic(shortName(name, MESSAGE_NAME_BYTES_MAX), NO_RECEIPTS)
    this.#ownerByName = ofNode(node, 'owners of the topics of adapters', () => new Map())
    if ((this.#ownerByName.get(this.topic.name) ?? owner) !== owner)
      throw configError(
        `two adapters on one node would not reach each other (${show(name)}); close the first, or give each its own node, key or name`,
      )
    this.#ownerByName.set(this.topic.name, owner)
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
    this.#ownerByName.delete(this.topic.name)
    void this.subscribed.then((stop) => stop())
  }
}
