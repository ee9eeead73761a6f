// Shows what one node of a run did: when it received the news, from which node, whom it told,
// and when it crashed.

import { FATE, type TracedMessage, type TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { useKey } from '../keys.tsx'
import { crashText, sendsText } from '../picture/run-text.ts'
import { counted } from '../plurals.ts'

export interface NodeCardProps {
  readonly run: TracedRun
  readonly node: number
  /** True while another run is being simulated. */
  readonly isWorking: boolean
  readonly onSelect: (node: number) => void
  readonly onCrash: (node: number) => void
  readonly onClose: () => void
}

const TOLD_SHOWN_MAX = 24

export function NodeCard({ run, node, isWorking, onSelect, onCrash, onClose }: NodeCardProps) {
  useKey('Escape', onClose)
  const sent = [...run.sentBy(node)].map((index) => run.message(index))
  const crash = crashText(run, node, 'It')
  return (
    <aside class="card" aria-label={`Node ${node}`}>
      <h3>{node === 0 ? 'The source' : `Node ${node}`}</h3>
      {crash !== undefined && (
        <p>
          <strong>{crash}</strong>
        </p>
      )}
      <p>{hearingOf(run, node, onSelect)}</p>
      <p>{sendingOf(sent)}</p>
      <ul class="told">
        {sent.slice(0, TOLD_SHOWN_MAX).map(({ to, fate }, at) => (
          <li key={at}>
            <button type="button" class="node" onClick={() => onSelect(to)}>
              {to}
            </button>
            <span class="faint">{WORDS[fate]}</span>
          </li>
        ))}
        {sent.length > TOLD_SHOWN_MAX && (
          <li class="faint">and {sent.length - TOLD_SHOWN_MAX} more</li>
        )}
      </ul>
      <p>
        <button
          type="button"
          class="beside"
          aria-disabled={isWorking}
          onClick={() => onCrash(node)}
        >
          {crash === undefined ? 'Crash it here' : 'Leave it up'}
        </button>
        <button type="button" onClick={onClose}>
          Close
        </button>
      </p>
    </aside>
  )
}

const WORDS = {
  [FATE.news]: 'news',
  [FATE.known]: 'knew it',
  [FATE.lost]: 'lost',
  [FATE.crashed]: 'is down',
} as const

function sendingOf(sent: readonly TracedMessage[]): string {
  if (sent.length === 0) return 'It sent no message.'
  const receivers = new Set(sent.map(({ to }) => to)).size
  const newsTo = sent.filter(({ fate }) => fate === FATE.news).length
  return `It sent ${counted(sent.length, 'message')} to ${counted(receivers, 'node')}; for ${newsTo || 'none'} it was news:`
}

function hearingOf(run: TracedRun, node: number, onSelect: (node: number) => void) {
  if (node === 0) return 'It knew from the start.'
  const round = run.heardInRound(node)
  if (round === undefined) return 'It never heard.'
  const from = run.lists.heardFrom[node] ?? 0
  return (
    <>
      It heard in round {round}, after {sendsText(run.lists.heardAt[node] ?? 0)}, from{' '}
      <button type="button" class="node" onClick={() => onSelect(from)}>
        {from === 0 ? 'the source' : from}
      </button>
      .
    </>
  )
}
