// The page Failures: the evidence about one member, as five questions and a time line.

import { useSignal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { CaseCard } from '../case/case-card.tsx'
import { agoText, summarizeCase } from '../case/case-summary.ts'
import { type CaseJson, get, remove } from './api.ts'
import { changes, mayWrite, nowMs, skewMs } from './cluster.ts'
import { caseLink } from './links.ts'
import { confirm } from './question.tsx'
import { withToken } from './token.tsx'
import { useChange } from './use-change.tsx'
import { useLatest } from './use-latest.ts'
import { useWhy } from './use-why.ts'

export function Case({ name }: { readonly name: string }) {
  const { answer, problem } = useWhy(name)
  const isForgotten = useSignal(false)
  const isLiving = ['alive', 'suspect'].includes(answer.value?.member.status ?? '')
  useEffect(() => {
    if (isLiving) isForgotten.value = false
  }, [isLiving, isForgotten])
  if (isForgotten.value && !isLiving) return <Forgotten name={name} />
  if (problem.value !== '') return <h1>{problem}</h1>
  if (answer.value === undefined) return <h1>{name}</h1>
  const summary = summarizeCase(answer.value)
  const { status, address } = answer.value.member
  return (
    <section class="case">
      <CaseCard summary={summary} status={status}>
        <p class="faint">Its address is {address}.</p>
        {mayWrite.value && (status === 'failed' || status === 'left') && (
          <Forget
            name={name}
            onDone={() => {
              isForgotten.value = true
            }}
          />
        )}
      </CaseCard>
      {answer.value.evidence.length > 0 && (
        <details>
          <summary>All evidence</summary>
          <ol>
            {answer.value.evidence.map((one, at) => (
              <li key={at}>
                <time dateTime={one.at}>{new Date(one.at).toLocaleString()}</time> {one.text}
              </li>
            ))}
          </ol>
        </details>
      )}
    </section>
  )
}

/** Replaces a case once its member was removed from the list. */
function Forgotten({ name }: { readonly name: string }) {
  return (
    <>
      <h1>{name} is forgotten.</h1>
      <p>
        Every member that answered has removed it too. If it runs again, it joins again.{' '}
        <a href="#now">All members</a>
      </p>
    </>
  )
}

interface ForgetProps {
  readonly name: string
  readonly onDone: () => void
}

const FORGETTING =
  'All members remove it from their lists, with the evidence of its failure, and stop waiting for its return.'

/** Removes a member at every reachable member. */
function Forget({ name, onDone }: ForgetProps) {
  const { run, status } = useChange()
  const forget = async (): Promise<void> => {
    await confirm(`Forget ${name}?`, <p>{FORGETTING}</p>, 'Forget everywhere')
    await withToken(() => remove(name))
    onDone()
  }
  return (
    <p>
      <button type="button" onClick={() => run('forgotten', forget)}>
        Forget {name}
      </button>{' '}
      {status}
    </p>
  )
}

const WORDS = {
  open: 'is suspected',
  answered: 'was suspected, and answered',
  confirmed: 'failed',
} as const

/** Lists the latest cases, if the address of the page names none. */
export function Cases() {
  const { answer, problem } = useLatest<{ readonly cases: readonly CaseJson[] }>(
    'v1/cases',
    get,
    () => changes.value,
  )
  const found = answer.value?.cases
  return (
    <section>
      <h1>
        {found?.length === 0
          ? 'No member was suspected since this member started.'
          : 'Suspicions, the latest first'}
      </h1>
      {problem.value !== '' && <p class="bad">{problem}</p>}
      <ul class="troubles">
        {found?.map(({ name, state, at }) => (
          <li key={name + at}>
            <a href={caseLink(name)}>{name}</a> {WORDS[state]}{' '}
            <span class="faint">{agoText(nowMs.value + skewMs.value - Date.parse(at))}</span>
          </li>
        ))}
      </ul>
    </section>
  )
}
