// One key of a shared map, or another shared value: what it is, who wrote it, and who may lack it.

import { useEffect } from 'preact/hooks'
import { agoText } from '../case/case-summary.ts'
import { browserNowMs } from '../clock.ts'
import { mayWrite, nowMs, skewMs } from '../dashboard/cluster.ts'
import { type ExplanationJson, pathOf, type SharedKeyJson } from './api.ts'
import { Change } from './change.tsx'
import { Holders } from './holders.tsx'
import { type Answered, useAnswer } from './use-answer.ts'
import { ValueText } from './value-text.tsx'

export interface OneKeyProps {
  readonly type: string
  readonly name: string
  /** Empty for values without keys, such as counters. */
  readonly item: string
}

export function OneKey({ type, name, item }: OneKeyProps) {
  const query = { name, type, ...(item === '' ? {} : { key: item }) }
  const { answer, problem, ask } = useAnswer<ExplanationJson>(pathOf(['explain'], query))
  const value = useAnswer<SharedKeyJson>(type === 'map' ? pathOf(['maps', name, item]) : undefined)
  const report = answer.value
  const present = presentOf(value)
  const askAgain = (): void => {
    ask()
    value.ask()
  }
  useExpiry(present, askAgain)
  return (
    <>
      <h1>{item === '' ? `The ${type} ${name}` : item}</h1>
      {problem.value !== '' && <p class="bad">{problem}</p>}
      {type === 'map' && (
        <Value
          map={name}
          item={item}
          value={value}
          problemAbove={problem.value}
          onChange={askAgain}
        />
      )}
      {report !== undefined && (
        <>
          {type !== 'map' && <p class="lead">{sentence(report.verdict)}</p>}
          <Holders
            query={query}
            version={versionOf(report, present)}
            behind={isGone(value) ? undefined : report.behind}
          />
          {report.slots.length > 0 && <Writes slots={report.slots} />}
        </>
      )}
    </>
  )
}

const isGone = ({ problem, status }: Answered<SharedKeyJson>): boolean =>
  problem.value !== '' && status.value === 404

const presentOf = (value: Answered<SharedKeyJson>): SharedKeyJson | undefined =>
  isGone(value) ? undefined : value.answer.value

/** The slots show writes and deletions. A key can expire without a write, so its value counts too. */
function versionOf({ slots }: ExplanationJson, present: SharedKeyJson | undefined): string {
  const writes = slots.map(({ node, generation, version, hidden }) => [
    node,
    generation,
    version,
    hidden,
  ])
  return JSON.stringify([writes, present?.hash])
}

/** The page reads a key every few seconds anyway, so a later expiry needs no timer yet. */
const EXPIRY_AHEAD_MS = 60_000

/** Calls `onExpiry` when the key should have expired. */
function useExpiry(entry: SharedKeyJson | undefined, onExpiry: () => void): void {
  useEffect(() => {
    if (entry?.expires == null) return
    const leftMs = Date.parse(entry.expires) - browserNowMs() - skewMs.peek()
    if (leftMs < 0 || leftMs > EXPIRY_AHEAD_MS) return
    const timer = setTimeout(onExpiry, leftMs)
    return () => clearTimeout(timer)
  }, [entry, onExpiry])
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`

interface ValueProps {
  readonly map: string
  readonly item: string
  readonly value: Answered<SharedKeyJson>
  /** A problem that the page already shows. */
  readonly problemAbove: string
  readonly onChange: () => void
}

/** The value of a key, and its editor, which stays whatever happens to the key. */
function Value({ map, item, value, problemAbove, onChange }: ValueProps) {
  const { problem } = value
  const present = presentOf(value)
  return (
    <>
      {isGone(value) && <p class="lead">This key does not exist, or was deleted.</p>}
      {!isGone(value) && !['', problemAbove].includes(problem.value) && (
        <p class="bad">{problem}</p>
      )}
      {present !== undefined && <Present entry={present} />}
      {mayWrite.value ? (
        <Change map={map} item={item} present={present} onDone={onChange} />
      ) : (
        <p>
          This dashboard only reads. To edit values, start the agent with <code>--ui-write</code>,
          or pass <code>write: true</code> to <code>serveAgent</code>.
        </p>
      )}
    </>
  )
}

function Present({ entry }: { readonly entry: SharedKeyJson }) {
  const { writer, written, expires, lease } = entry
  return (
    <>
      <ValueText entry={entry} />
      <p>
        Written by {writer} {agoText(nowMs.value + skewMs.value - Date.parse(written))}.
        {lease && ` Readers see it as long as ${writer} runs.`}
        {expires !== null && ` It expires at ${new Date(expires).toLocaleString()}.`}
      </p>
    </>
  )
}

function Writes({ slots }: Pick<ExplanationJson, 'slots'>) {
  return (
    <details>
      <summary>What each member has written</summary>
      <ul class="troubles">
        {slots.map(({ node, generation, text }) => (
          <li key={`${node} ${generation}`}>
            {node}: {text}
          </li>
        ))}
      </ul>
    </details>
  )
}
