// The names of all shared values that have keys, and the way to members' own keys.

import { isInternalMap } from '../../agent/internal-maps.ts'
import { sizeText } from '../../agent/size-text.ts'
import { pathOf, type SharedMapListJson } from './api.ts'
import { stateLink } from './links.ts'
import { Pager } from './pager.tsx'
import { partOf } from './parts.ts'
import { Prefix } from './prefix.tsx'
import { numberText } from './summary.ts'
import { useAnswer } from './use-answer.ts'

export function Names() {
  const { offset, prefix, query } = partOf()
  const found = useAnswer<SharedMapListJson>(pathOf(['maps'], query)).answer.value
  if (found === undefined) return null
  const { more } = found
  const maps = found.maps.filter(({ name }) => !isInternalMap(name))
  return (
    <>
      <h2>Shared maps, counters and sets</h2>
      {(offset.value > 0 || more > 0 || prefix.value !== '') && (
        <Prefix label="Names that begin with" prefix={prefix} offset={offset} />
      )}
      {maps.length === 0 ? (
        <p class="faint">{prefix.value === '' ? 'There are none.' : 'None begins with this.'}</p>
      ) : (
        <Table maps={maps} />
      )}
      <Pager offset={offset} shown={found.maps.length} more={more} />
      <p>
        Each member also has <a href={stateLink('own')}>keys of its own</a>, which only it writes.
      </p>
    </>
  )
}

function Table({ maps }: Pick<SharedMapListJson, 'maps'>) {
  return (
    <table class="receipts held">
      <thead>
        <tr>
          <th>name</th>
          <th>type</th>
          <th>keys</th>
          <th>size</th>
        </tr>
      </thead>
      <tbody>
        {maps.map(({ type, name, keys, sizeBytes }) => (
          <tr key={`${type} ${name}`}>
            <th scope="row">{isShown(type) ? <a href={stateLink(type, name)}>{name}</a> : name}</th>
            <td>{type}</td>
            <td>{numberText(keys)}</td>
            <td>{sizeText(sizeBytes)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/** The agent does not list keys whose values only applications can merge. */
const isShown = (type: string): boolean => !['multi', 'custom'].includes(type)
