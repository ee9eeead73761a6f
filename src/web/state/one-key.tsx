// One key of a shared map, or another shared value: what it is, who wrote it, and who may lack it.

import { sizeText } from '../../agent/size-text.ts'
import { agoText } from '../case/case-summary.ts'
import { mayWrite, nowMs, skewMs } from '../dashboard/cluster.ts'
import { type ExplanationJson, pathOf, type SharedKeyJson } from './api.ts'
import { Change } from './change.tsx'
import { Holders } from './holders.tsx'
import { useAnswer } from './use-answer.ts'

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
      {report !== undefined && (
        <>
          {type === 'map' ? (
            <Value map={name} item={item} onChange={ask} />
          ) : (
            <p class="lead">{sentence(report.verdict)}</p>
          )}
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
  readonly onChange: () => void
}

/** The value of a key as text, and who wrote it. */
function Value({ map, item, onChange }: ValueProps) {
  const { answer, problem, status, ask } = useAnswer<SharedKeyJson>(pathOf(['maps', map, item]))
  if (problem.value !== '' && status.value !== 404) return <p class="bad">{problem}</p>
  if (problem.value !== '') return <p class="lead">This key does not exist, or was deleted.</p>
  if (answer.value === undefined) return null
  const { text, sizeBytes, writer, written, expires, lease } = answer.value
  const atMs = nowMs.value + skewMs.value
  return (
    <>
      {text === null ? (
        <p class="lead">{sizeText(sizeBytes)} of bytes that are no text.</p>
      ) : (
        <pre class="value">{text}</pre>
      )}
      <p>
        Written by {writer} {agoText(atMs - Date.parse(written))}.
        {lease && ` Readers see it as long as ${writer} runs.`}
        {expires !== null && ` It expires at ${new Date(expires).toLocaleString()}.`}
      </p>
      {mayWrite.value && text !== null && (
        <Change
          map={map}
          item={item}
          text={text}
          onDone={() => {
            ask()
            onChange()
          }}
        />
      )}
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
