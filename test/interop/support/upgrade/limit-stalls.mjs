// Measures in one process what may let a refused client pass: a slow move of its count, or a silent owner.
// stalls.ts judges the measurements of all processes.

const STEP_MS = 10
/** A status that takes this long comes too late. */
const STATUS_MS = 1000

/** Returns a function that reads the measurements. */
export function measureStalls(node, limit) {
  const stalls = { waits: [], silences: [], moves: [] }
  const silenceByOwner = new Map()

  let lastMs = Date.now()
  setInterval(() => {
    if (Date.now() - lastMs > 3 * STEP_MS) stalls.waits.push({ fromMs: lastMs, toMs: Date.now() })
    lastMs = Date.now()
  }, STEP_MS)

  function noteTransfer(to, { rows = [] }, span, isAnswered) {
    stalls.waits.push(span)
    for (const { key, shares = [] } of rows)
      if (shares.reduce((sum, [, , hits]) => sum + hits, 0) >= limit)
        stalls.moves.push({ key, ...span })
    if (rows.length === 0 && span.toMs - span.fromMs >= STATUS_MS) return noteTimeout(to, span)
    // An answer to a question from before the timeout may be that of an earlier process, so the node ignores it.
    const silence = silenceByOwner.get(to)
    if (!isAnswered || silence === undefined || span.fromMs < silence.toMs) return
    stalls.silences.push({ fromMs: silence.fromMs, toMs: span.toMs })
    silenceByOwner.delete(to)
  }

  /** An owner is passed over until it sends its status again. Only the first node of a process has a limiter. */
  function noteTimeout(to, { fromMs, toMs }) {
    if (to.endsWith('-0'))
      silenceByOwner.set(to, { fromMs: silenceByOwner.get(to)?.fromMs ?? fromMs, toMs })
  }

  // The rate limit sends its hits through the node, and its counts through the node's tables.
  const host =
    node[Symbol.for('hearsay.coordination-host.1')] ?? node[Symbol.for('hearsay.tables.2')].host
  for (const sender of [node, host]) {
    const request = sender.request.bind(sender)
    sender.request = (to, name, payload, options) => {
      const [fromMs, answer] = [Date.now(), request(to, name, payload, options)]
      const note = (error) => {
        const span = { fromMs, toMs: Date.now() }
        if (sender !== node) noteTransfer(to, payload, span, error === undefined)
        if (error?.code === 'HEARSAY_TIMEOUT') noteTimeout(to, span)
      }
      if (name.includes('limit')) answer.then(() => note(), note)
      return answer
    }
  }

  return () => {
    const open = [...silenceByOwner.values()].map(({ fromMs }) => ({ fromMs, toMs: Date.now() }))
    return { ...stalls, silences: [...stalls.silences, ...open] }
  }
}
