// The keys of a shared map, the elements of a set, or the own keys of all members, in parts.

import type { Signal } from '@preact/signals'
import { sizeText } from '../../agent/size-text.ts'
import { agoText } from '../case/case-summary.ts'
import { nowMs, skewMs } from '../dashboard/cluster.ts'
import { type ElementsJson, pathOf, type SharedKeyListJson, type StateKeyListJson } from './api.ts'
import { stateLink } from './links.ts'
import { Pager } from './pager.tsx'
import { partOf } from './parts.ts'
import { Prefix } from './prefix.tsx'
import { useAnswer } from './use-answer.ts'

export interface KeysProps {
  readonly type: string
  readonly name: string
}

export function Keys({ type, name }: KeysProps) {
  if (type === 'own') return <OwnKeys />
  return type === 'set' ? <Elements name={name} /> : <MapKeys name={name} />
}

function MapKeys({ name }: { readonly name: string }) {
  const { offset, prefix, query } = partOf('map', name)
  const { answer, problem } = useAnswer<SharedKeyListJson>(pathOf(['maps', name], query))
  const { keys, more } = answer.value ?? { keys: [], more: 0 }
  return (
    <>
      <Title text={`The map ${name}`} problem={problem} />
      <Prefix label="Keys that begin with" prefix={prefix} offset={offset} />
      <Table columns={['key', 'value', 'written by']}>
        {keys.map(({ key, preview, sizeBytes, writer, written }) => (
          <tr key={key}>
            <th scope="row">
              <a href={stateLink('map', name, key)}>{key}</a>
            </th>
            <td>{valueText(preview, sizeBytes)}</td>
            <td>
              {writer} <Ago time={written} />
            </td>
          </tr>
        ))}
      </Table>
      <Rest answer={answer} offset={offset} shown={keys.length} more={more} />
    </>
  )
}

function OwnKeys() {
  const { offset, prefix, query } = partOf('own')
  const { answer, problem } = useAnswer<StateKeyListJson>(pathOf(['keys'], query))
  const { keys, more } = answer.value ?? { keys: [], more: 0 }
  return (
    <>
      <Title text="Keys that members write for themselves" problem={problem} />
      <Prefix label="Keys that begin with" prefix={prefix} offset={offset} />
      <Table columns={['member', 'key', 'value']}>
        {keys.map(({ node, key, preview, sizeBytes }) => (
          <tr key={`${node} ${key}`}>
            <td>{node}</td>
            <th scope="row">{key}</th>
            <td>{valueText(preview, sizeBytes)}</td>
          </tr>
        ))}
      </Table>
      <Rest answer={answer} offset={offset} shown={keys.length} more={more} />
    </>
  )
}

function Elements({ name }: { readonly name: string }) {
  const { offset, query } = partOf('set', name)
  const part = { offset: query.offset, limit: query.limit }
  const { answer, problem } = useAnswer<ElementsJson>(pathOf(['sets', name], part))
  const { elements, more } = answer.value ?? { elements: [], more: 0 }
  return (
    <>
      <Title text={`The set ${name}`} problem={problem} />
      <ul class="troubles">
        {elements.map((element) => (
          <li key={element}>
            <a href={stateLink('set', name, element)}>{element}</a>
          </li>
        ))}
      </ul>
      <Rest answer={answer} offset={offset} shown={elements.length} more={more} />
    </>
  )
}

/** A value as text; other bytes by their number. */
function valueText(preview: string | null, sizeBytes: number) {
  return preview ?? <span class="faint">{sizeText(sizeBytes)} of bytes that are no text</span>
}

/** A component of its own, so that the clock redraws no table. */
function Ago({ time }: { readonly time: string }) {
  return <span class="faint">{agoText(nowMs.value + skewMs.value - Date.parse(time))}</span>
}

function Title({ text, problem }: { readonly text: string; readonly problem: Signal<string> }) {
  return (
    <>
      <h1>{text}</h1>
      {problem.value !== '' && <p class="bad">{problem}</p>}
    </>
  )
}

interface TableProps {
  readonly columns: readonly string[]
  readonly children: readonly preact.JSX.Element[]
}

function Table({ columns, children }: TableProps) {
  if (children.length === 0) return null
  return (
    <table class="receipts held">
      <thead>
        <tr>
          {columns.map((name) => (
            <th key={name}>{name}</th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  )
}

interface RestProps {
  readonly answer: Signal<unknown>
  readonly offset: Signal<number>
  readonly shown: number
  readonly more: number
}

/** The way to the other parts, or that there is nothing. */
function Rest({ answer, offset, shown, more }: RestProps) {
  if (answer.value !== undefined && offset.value + shown + more === 0) {
    return <p class="faint">There are none.</p>
  }
  return <Pager offset={offset} shown={shown} more={more} />
}
