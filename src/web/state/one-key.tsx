// One key of a shared map, or another shared value: what it is, who wrote it, and who may lack it.

import { agoText } from '../case/case-summary.ts'
import { mayWrite, nowMs, skewMs } from '../dashboard/cluster.ts'
import { type ExplanationJson, pathOf, type SharedKeyJson } from './api.ts'
import { Change } from './change.tsx'
import { Holders } from './holders.tsx'
import { useAnswer } from './use-answer.ts'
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
  const report = answer.value
  return (
    <>
      <h1>{item === '' ? `The ${type} ${name}` : item}</h1>
      {problem.value !== '' && <p class="bad">{problem}</p>}
      {type === 'map' && (
        <Value map={name} item={item} problemAbove={problem.value} onChange={ask} />
      )}
      {report !== undefined && (
        <>
          {type !== 'map' && <p class="lead">{sentence(report.verdict)}</p>}
          <Holders key={JSON.stringify(query)} query={query} behind={report.behind} />
          {report.slots.length > 0 && <Writes slots={report.slots} />}
        </>
      )}
    </>
  )
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`

interface ValueProps {
  readonly map: string
  readonly item: string
  /** A problem that the page already shows. */
  readonly problemAbove: string
  readonly onChange: () => void
}

/** The value of a key, and its editor, which stays whatever happens to the key. */
function Value({ map, item, problemAbove, onChange }: ValueProps) {
  const { answer, problem, status, ask } = useAnswer<SharedKeyJson>(pathOf(['maps', map, item]))
  const isGone = problem.value !== '' && status.value === 404
  const present = isGone ? undefined : answer.value
  const onDone = (): void => {
    ask()
    onChange()
  }
  return (
    <>
      {isGone && <p class="lead">This key does not exist, or was deleted.</p>}
      {!isGone && !['', problemAbove].includes(problem.value) && <p class="bad">{problem}</p>}
      {present !== undefined && <Present entry={present} />}
      {mayWrite.value ? (
        <Change map={map} item={item} present={present} onDone={onDone} />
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
