// Lets a new publisher tell a silent subscriber from a silent bystander. A member's meta names its topics
// (topic-hints.ts), but gossip needs the member's event loop, which may block right after `subscribe`.
// So each member has a few witnesses, by rendezvous hashing. It sends them its meta before `subscribe`
// resolves, and a publisher asks them about a member that does not answer.
//
// Invariant: a silent member counts as a bystander only if no meta of it names the topic, and at least one
// witness could have said otherwise. Members often block together, and then nobody knows.

import type { MemberView } from '../../../core/index.ts'
import type { Commands } from '../../base/async/commands.ts'
import { payloadBytes } from '../../base/payload.ts'
import { Rendezvous } from '../../base/rendezvous.ts'
import type { Links } from '../../network/links/links.ts'
import type { Sender } from '../messages/sender.ts'
import type { Requests } from '../requests/requests.ts'
import type { Peer } from './peer.ts'
import type { Peers } from './peers.ts'
import { filterOfTopics, hintsAt } from './topic-hints.ts'

const ASK = 'hearsay:topic-hints'
/** With fewer witnesses, each gets several packets, since any of them may be lost. */
const WITNESSES = 8
const ANSWER_MS = 400

export interface WitnessesParts {
  readonly selfName: string
  readonly commands: Commands
  readonly links: Links
  readonly memberView: (name: string) => MemberView | undefined
  readonly peers: Peers
  readonly requests: Requests
  readonly sender: Sender
  /** Called when fewer members may subscribe than before. */
  readonly onAnswered: () => void
}

/** What this node has found out about a silent member. */
interface Inquiry {
  /** The witnesses that were silent themselves so far. */
  readonly unasked: Set<string>
  readonly filters: string[]
  openRequests: number
  hasWitness: boolean
}

export class Witnesses {
  readonly #parts: WitnessesParts
  readonly #inquiryByPeer = new WeakMap<Peer, Inquiry>()
  #chosen: { readonly others: readonly string[]; readonly among: Rendezvous } | undefined
  #isAnswering = true

  constructor(parts: WitnessesParts) {
    this.#parts = parts
    parts.requests.onRequest(ASK, ({ text }) => filterOfTopics(parts.memberView(text)) ?? '')
  }

  /**
   * Sends this node's meta to its witnesses. A datagram has left the process on return. A tunnel needs
   * the event loop, so there this waits for the first answer, unless the last call got none.
   */
  tell(): Promise<unknown> | undefined {
    const { commands, links, selfName } = this.#parts
    const names = this.#of(selfName).filter((name) => links.canReach(name))
    if (names.length === 0) return undefined
    commands.tell({ kind: 'send-meta', names, copies: Math.floor(WITNESSES / names.length) })
    if (!names.every((name) => links.isTunnelled(name))) return undefined
    const wasAnswering = this.#isAnswering
    const answered = Promise.any(names.map((name) => this.#ping(name))).then(
      () => (this.#isAnswering = true),
      () => (this.#isAnswering = false),
    )
    return wasAnswering ? answered : undefined
  }

  /** Sends it to only one of them, which passes it on if this process ends at once. */
  tellOne(): void {
    const { commands, links, selfName } = this.#parts
    const names = this.#of(selfName)
      .filter((name) => links.canReach(name))
      .slice(0, 1)
    if (names.length > 0) commands.tell({ kind: 'send-meta', names, copies: 1 })
  }

  /** False if the witnesses of a silent member rule a topic out. Asks those that have become responsive. */
  maySubscribe(peer: Peer, topic: string): boolean {
    const inquiry = this.#inquiryAbout(peer)
    for (const name of inquiry.hasWitness ? [] : inquiry.unasked) this.#ask(name, peer, inquiry)
    const { filters, hasWitness, openRequests } = inquiry
    return openRequests > 0 || !hasWitness || filters.some((filter) => hintsAt(filter, topic))
  }

  #inquiryAbout(peer: Peer): Inquiry {
    const known = this.#inquiryByPeer.get(peer)
    if (known !== undefined) return known
    const unasked = new Set(this.#of(peer.name))
    const hasWitness = unasked.delete(this.#parts.selfName)
    const inquiry = { unasked, filters: [], openRequests: 0, hasWitness }
    this.#inquiryByPeer.set(peer, inquiry)
    for (const name of unasked) this.#ask(name, peer, inquiry)
    return inquiry
  }

  #ask(witness: string, { name }: Peer, inquiry: Inquiry): void {
    const { onAnswered, peers, requests } = this.#parts
    if (peers.find(witness)?.isListKnown !== true) return
    inquiry.unasked.delete(witness)
    inquiry.openRequests++
    void requests
      .ask(witness, ASK, payloadBytes(name), { timeoutMs: ANSWER_MS })
      .then(
        ({ text }) => inquiry.filters.push(text) > 0,
        () => false,
      )
      .then((hasAnswered) => {
        inquiry.hasWitness ||= hasAnswered
        if (--inquiry.openRequests === 0) onAnswered()
      })
  }

  async #ping(name: string): Promise<void> {
    const outcome = await this.#parts.commands.outcome({ kind: 'ping', name, timeoutMs: ANSWER_MS })
    if (outcome.kind !== 'rtt') throw new Error(`${name} did not answer`)
  }

  /** Members that only dial out cannot reach each other, so they come last. */
  #of(member: string): readonly string[] {
    const { links, selfName, sender } = this.#parts
    const others = sender.others()
    const all = () => [selfName, ...others]
    if (this.#chosen?.others !== others)
      this.#chosen = { others, among: new Rendezvous(all().filter((one) => !links.isLeaf(one))) }
    const nearest = this.#chosen.among.nearest(member, WITNESSES + 1)
    const names = nearest.some((name) => name !== member) ? nearest : all().sort()
    return names.filter((name) => name !== member).slice(0, WITNESSES)
  }
}
