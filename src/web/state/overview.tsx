// The start of the State page: one sentence, how much is held, what waits, and all names.

import { PRESENCE_MAP } from '../../agent/internal-maps.ts'
import { sizeText } from '../../agent/size-text.ts'
import { pasted } from '../../agent/terminal/pasted.ts'
import { agoText } from '../case/case-summary.ts'
import { list, nowMs, skewMs } from '../dashboard/cluster.ts'
import { caseLink } from '../dashboard/links.ts'
import { Findings, useActivity } from '../findings/findings.tsx'
import { isAboutState } from '../findings/subjects.ts'
import { counted } from '../plurals.ts'
import type { LaggardListJson, SharedMapListJson, StateStatsJson } from './api.ts'
import { pathOf } from './api.ts'
import { Names } from './names.tsx'
import { calmText, noticesOf, numberText, percentText, shares } from './summary.ts'
import { Unreadable } from './unreadable.tsx'
import { useAnswer } from './use-answer.ts'

const FINDINGS_MS = 10_000

export function Overview() {
  const { answer, problem } = useAnswer<StateStatsJson>(pathOf(['stats']))
  const activity = useActivity(FINDINGS_MS)
  const survey = activity.answer.value
  const stats = answer.value
  if (stats === undefined) {
    return (
      <section>
        <h1>Shared values</h1>
        {problem.value !== '' && <p class="bad">{problem}</p>}
      </section>
    )
  }
  const findings = survey?.findings?.filter(isAboutState) ?? []
  const headline = (others: number): string => {
    // All is well only once the members have reported their faults.
    if (survey === undefined) return 'Shared values'
    if (findings.length === 0) return calmText(stats, others)
    return `The members report ${counted(findings.length, 'finding')} about shared values.`
  }
  const notices = noticesOf(stats)
  const others = list.value.filter((one) => one.hearsay && !one.self && isPresent(one.status))
  return (
    <section class="state">
      {notices.length === 0 && <h1>{headline(others.length)}</h1>}
      {notices.map(({ text, next }, at) => (
        <div key={text}>
          {at === 0 ? <h1>{text}</h1> : <h2>{text}</h2>}
          <p>{next}</p>
        </div>
      ))}
      {activity.problem.value !== '' && (
        <p class="bad">Faults cannot be read: {activity.problem}.</p>
      )}
      <Findings list={findings} />
      {survey !== undefined && <Unreadable survey={survey} />}
      {stats.keys === 0 ? (
        <p>
          Store a first value, which all members receive: <code>hearsay kv set limit 100</code>
        </p>
      ) : (
        <>
          <Figures stats={stats} />
          <Waiting stats={stats} />
          {stats.laggards > 0 && <Laggards name={stats.name} />}
          <Names />
        </>
      )}
    </section>
  )
}

const isPresent = (status: string): boolean => status === 'alive' || status === 'suspect'

/** The keys of presence take room, but the page lists none of them. So the total leaves them out. */
function Figures({ stats }: { readonly stats: StateStatsJson }) {
  const [keys, bytes] = shares(stats)
  const path = pathOf(['maps'], { prefix: PRESENCE_MAP })
  const maps = useAnswer<SharedMapListJson>(path).answer.value?.maps
  const presenceKeys = maps?.find(({ name }) => name === PRESENCE_MAP)?.keys ?? 0
  const full = presenceKeys > 0 ? 'full, with presence' : 'full'
  return (
    <dl class="figures">
      <Figure
        name="keys"
        value={numberText(Math.max(0, stats.keys - presenceKeys))}
        note={`${percentText(keys)} ${full}`}
      />
      <Figure name="size" value={sizeText(stats.bytes)} note={`${percentText(bytes)} ${full}`} />
      <Figure
        name="deleted keys"
        value={numberText(stats.tombstones + stats.graves)}
        note="remembered"
      />
    </dl>
  )
}

interface FigureProps {
  readonly name: string
  readonly value: string
  readonly note: string
}

function Figure({ name, value, note }: FigureProps) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
      <dd class="note">{note}</dd>
    </div>
  )
}

const NAMES_MAX = 5

/** Names the absent members that deleted keys wait for. */
function Waiting({ stats }: { readonly stats: StateStatsJson }) {
  const { waitingFor, gone } = stats
  if (gone === 0 || stats.tombstones === 0) return null
  return (
    <>
      <h2>Deleted keys wait for absent members</h2>
      <p class="lead">
        A member that returns must not bring deleted keys back, so they are remembered until then,
        by default for at most a day. Remove a member only if you have seen on its host that it has
        stopped for good:
      </p>
      <ul class="troubles next">
        {waitingFor.slice(0, NAMES_MAX).map((name) => (
          <li key={name}>
            <MemberLink name={name} /> <code>hearsay remove {pasted(name)}</code>
          </li>
        ))}
        {gone > NAMES_MAX && <li>and {numberText(gone - NAMES_MAX)} more</li>}
      </ul>
    </>
  )
}

/** A member with a link to its case, and since when it is gone. */
function MemberLink({ name }: { readonly name: string }) {
  const member = list.value.find((one) => one.name === name)
  if (member === undefined) return <>{name}</>
  const isGone = !isPresent(member.status)
  const ago = agoText(nowMs.value + skewMs.value - Date.parse(member.since))
  return (
    <>
      <a href={caseLink(name)}>{name}</a>
      {isGone && (
        <span class="faint">
          {' '}
          {member.status} {ago}
        </span>
      )}
    </>
  )
}

/** Names the members that have not confirmed all writes, and how many writes each lacks. */
function Laggards({ name }: { readonly name: string }) {
  const path = pathOf(['laggards'], { limit: NAMES_MAX })
  const found = useAnswer<LaggardListJson>(path).answer.value
  if (found === undefined || found.laggards.length === 0) return null
  return (
    <>
      <h2>Writes of {name} that await confirmation</h2>
      <p class="lead">
        Some are normal while {name} writes. A member usually has a write at once, but confirms it
        the next time that it compares its state with {name}. In a large cluster that takes minutes.
      </p>
      <table class="receipts">
        <thead>
          <tr>
            <th>member</th>
            <th>writes that it may lack</th>
          </tr>
        </thead>
        <tbody>
          {found.laggards.map((one) => (
            <tr key={one.name}>
              <th scope="row">
                <MemberLink name={one.name} />
              </th>
              <td>{numberText(one.writes)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {found.more > 0 && <p>and {numberText(found.more)} more</p>}
    </>
  )
}
