// Scene 4: twelve members with the production core in virtual time. The reader kills or freezes
// one, or cuts the network, and sees the case that the others make of it.

import { type Signal, useSignal } from '@preact/signals'
import { useCallback, useRef } from 'preact/hooks'
import type { Standing } from '../../sim/lab/living/living-cluster.ts'
import { CaseCard } from '../case/case-card.tsx'
import { summarizeCase } from '../case/case-summary.ts'
import { useKey } from '../keys.tsx'
import { useFirstView } from './in-view.ts'
import { LivingMembers, NAMES } from './living-members.ts'

const FREEZE_SECONDS_MAX = 12

export function DeadOrSlow() {
  const members = useSignal<LivingMembers | undefined>(undefined)
  const problem = useSignal('')
  const stage = useRef<HTMLDivElement>(null)
  const root = useRef<HTMLElement>(null)
  const begin = useCallback(() => {
    LivingMembers.start().then(
      (found) => {
        members.value = found
      },
      (error: unknown) => {
        problem.value = String(error)
      },
    )
  }, [members, problem])
  useFirstView(root, begin)
  const living = members.value
  useKey('Escape', () => living?.closeCase())
  return (
    <section class="scene" id="dead-or-slow" ref={root}>
      <h2 class="title">Dead, or just slow?</h2>
      <p class="lead">
        Members of a cluster also watch each other. They must notice when one dies, and not accuse
        one that is only slow. {NAMES.length} members of hearsay run in this page, twice as fast as
        real time. Break something, and see what the others conclude.
      </p>
      <div class="stage" ref={stage}>
        <Actions
          living={living}
          onAct={() => stage.current?.scrollIntoView({ block: 'nearest' })}
        />
        <p role="status">
          {living?.sentence.value ?? (problem.value || 'The members start …')}{' '}
          <span class="faint">{living?.obstacle.value}</span>
        </p>
        <ul class="tiles">
          {(living?.standings.value ?? []).map((standing) => (
            <Tile key={standing.name} standing={standing} />
          ))}
        </ul>
      </div>
      {living?.file.value !== undefined && (
        <div class="case">
          <CaseCard
            summary={summarizeCase(living.file.value)}
            status={living.file.value.member.status}
            heading="h3"
          />
        </div>
      )}
    </section>
  )
}

interface ActionsProps {
  /** Undefined until the members have started. */
  readonly living: LivingMembers | undefined
  readonly onAct: () => void
}

/** The buttons. One without effect keeps the focus, but is shown and announced as disabled. */
function Actions({ living, onAct }: ActionsProps) {
  const seconds = useSignal(5)
  const isBlocked = living?.obstacle.value !== undefined
  const button = (act: (members: LivingMembers) => void, isOff: boolean) => ({
    disabled: living === undefined,
    'aria-disabled': isOff,
    onClick: (): void => {
      if (living === undefined || isOff) return
      act(living)
      onAct()
    },
  })
  return (
    <div class="mishaps">
      <button type="button" class="danger" {...button((all) => all.kill(), isBlocked)}>
        Kill one
      </button>
      <button type="button" class="danger" {...button((all) => all.switchOff(), isBlocked)}>
        Switch off a host
      </button>
      <button type="button" {...button((all) => all.freeze(seconds.value * 1000), isBlocked)}>
        Freeze one for {seconds} s
      </button>
      <Duration seconds={seconds} />
      <button type="button" {...button((all) => all.cutOrMend(), false)}>
        {living?.isCut.value === true ? 'Mend the network' : 'Cut the network in two'}
      </button>
    </div>
  )
}

/** How long a member is frozen. */
function Duration({ seconds }: { readonly seconds: Signal<number> }) {
  return (
    <label class="slider">
      <span>
        Freeze for: <strong>{seconds} s</strong>
      </span>
      <input
        type="range"
        min={1}
        max={FREEZE_SECONDS_MAX}
        value={seconds.value}
        onInput={({ currentTarget }) => {
          seconds.value = Number(currentTarget.value)
        }}
      />
    </label>
  )
}

function Tile({ standing: { name, state, seenAs } }: { readonly standing: Standing }) {
  const others = seenAs.alive + seenAs.suspect + seenAs.dead
  const [status, count] =
    seenAs.dead > 0
      ? (['failed', seenAs.dead] as const)
      : seenAs.suspect > 0
        ? (['suspect', seenAs.suspect] as const)
        : (['alive', seenAs.alive] as const)
  const sign = { failed: '✕', suspect: '?', alive: '✓' }[status]
  return (
    <li class={`tile ${status}`}>
      <strong>{name}</strong>
      <span>
        {sign} {status} to {count === others ? 'all' : `${count} of ${others}`}
      </span>
      <span class="faint">{state === 'runs' ? '\u00a0' : `really: ${state}`}</span>
    </li>
  )
}
