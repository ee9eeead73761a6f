// Keeps a node with a store from being ready while the first seat still adapts the council to it. A deployment may remove
// the old network as soon as its successor is ready, and the store breaks only the tie of a term that has both.

import { SteppedWait } from '../../base/async/stepped-wait.ts'
import { pause } from '../../base/async/waiting.ts'
import type { ReviewParts } from './review.ts'

/** The change takes a few round trips, and two calls of a store that may be slow. */
const WITHIN_MS = 10_000
const STEP_MS = 250
const AGAIN_MS = 10

type SettlingParts = Pick<ReviewParts, 'acceptor' | 'envoy' | 'host' | 'witness'>

export async function awaitSettled(parts: SettlingParts): Promise<void> {
  const { clock, roster } = parts.host
  if (!parts.witness.hasStore || !roster.isFew || roster.isLeafAmongOthers) return
  const over = Promise.withResolvers<void>()
  const onStep = () => wait.isRunning || over.resolve()
  const wait: SteppedWait = new SteppedWait(clock, { stepMs: STEP_MS, onStep })
  wait.begin(WITHIN_MS)
  await Promise.race([over.promise, askFirstSeat(parts, () => wait.isRunning)])
  wait.stop()
}

/** A node that knows no term learns one from any member. An old process under load may answer late, so it is asked again. */
async function askFirstSeat({ acceptor, envoy, host }: SettlingParts, isOn: () => boolean) {
  const { clock, paths, roster, selfName } = host
  const firstSeat = () => acceptor.term?.seats.find(({ name }) => roster.lives(name))?.name
  while (isOn()) {
    const name = firstSeat() ?? [...roster.names].find((one) => one !== selfName)
    if (name === undefined || name === selfName || paths.isDoubted(name)) return
    const answer = await envoy.ask(name, { op: 'poll' })
    if (answer === undefined || answer.isSettling) await pause(clock, AGAIN_MS)
    else if (name === (firstSeat() ?? name)) return
  }
}
