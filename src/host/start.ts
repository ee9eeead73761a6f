// The wait of `createNode` until its node is ready.

import { HearsayError } from '../core/index.ts'
import type { Node, NodeOptions } from './api/node-api.ts'
import { isTimeout } from './base/async/waiting.ts'
import { throwIfAborted } from './base/signals.ts'
import { codeOf, messageOf } from './base/thrown.ts'

/** Outlasts a DNS cache of 30 s that lists only ended instances, and the pause until the next try. */
const START_MS = 90_000
const LEAVE_MS = 1000
const WAIT_LONGER =
  'To wait longer, pass waitUntilReady: false, and await node.ready({ timeoutMs })'

/** Ends the node before it rejects, since the caller never gets it. */
export async function awaitStart(
  node: Node,
  { aloneAfterMs = 0, signal }: Pick<NodeOptions, 'aloneAfterMs' | 'signal'>,
): Promise<void> {
  try {
    await node.ready({ signal, timeoutMs: START_MS + aloneAfterMs })
  } catch (error) {
    await node.leave({ timeoutMs: LEAVE_MS }).catch(() => node.close())
    throwIfAborted(signal)
    const { cause } = error as Error
    if (!isTimeout(error)) throw codeOf(cause) === 'HEARSAY_DATA_DIR' ? cause : error
    const text = messageOf(error).replace(/^ready: not/, 'createNode: not ready')
    throw new HearsayError('HEARSAY_TIMEOUT', `${text}. ${WAIT_LONGER}`)
  }
}
