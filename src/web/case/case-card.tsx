// Shows a case as a card: the verdict, the next step, five questions with answers, and a time line.

import type { ComponentChildren } from 'preact'
import { pasted } from '../../agent/terminal/pasted.ts'
import type { Answer, CaseSummary } from './case-summary.ts'
import { TimeLine } from './time-line.tsx'

export interface CaseCardProps {
  readonly summary: CaseSummary
  readonly status: keyof typeof SIGN
  /** The level of its headline on the page. */
  readonly heading?: 'h1' | 'h3'
  /** Actions that a reader can take. */
  readonly children?: ComponentChildren
}

export function CaseCard({ summary, status, heading: Heading = 'h1', children }: CaseCardProps) {
  return (
    <>
      <Heading>
        <span class={SIGN[status].tone}>{SIGN[status].sign}</span> {summary.headline}
      </Heading>
      <NextStep text={summary.next} name={summary.name} />
      {children}
      {summary.answers.length > 0 && <Answers answers={summary.answers} />}
      {summary.accuser !== undefined && <p class="faint">{summary.accuser} accused it first.</p>}
      {summary.lanes.length > 1 && <TimeLine summary={summary} />}
    </>
  )
}

/** Shows the next step, with its commands about the member `name` as code that can be pasted. */
export function NextStep({ text, name }: { readonly text: string; readonly name: string }) {
  return (
    <p class="next">
      {text.split(/(?=hearsay [a-z]+ )/).map((part, at) => {
        const [verb = ''] = /^hearsay [a-z]+ /.exec(part) ?? []
        if (verb === '' || !part.startsWith(verb + name)) return part
        return [<code key={at}>{verb + pasted(name)}</code>, part.slice(verb.length + name.length)]
      })}
    </p>
  )
}

const SIGN = {
  alive: { sign: '✓', tone: 'good' },
  suspect: { sign: '?', tone: 'open' },
  failed: { sign: '✕', tone: 'bad' },
  left: { sign: '–', tone: 'faint' },
} as const

const SIGN_BY_TONE = { good: '✓', bad: '✕', open: '…' } as const

function Answers({ answers }: { readonly answers: readonly Answer[] }) {
  return (
    <dl class="answers">
      {answers.map(({ question, answer, tone }) => (
        <div key={question}>
          <dt>
            <span class={`sign ${tone}`}>{SIGN_BY_TONE[tone]}</span> {question}
          </dt>
          <dd>{answer}</dd>
        </div>
      ))}
    </dl>
  )
}
