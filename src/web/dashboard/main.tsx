// The dashboard of a running cluster, as one of its agents sees it.

import { useSignal } from '@preact/signals'
import { render } from 'preact'
import { useEffect } from 'preact/hooks'
import { Activity } from '../activity/activity-page.tsx'
import { AllChecks } from '../findings/findings.tsx'
import { Keys } from '../keys.tsx'
import { Unsaved } from '../state/change.tsx'
import { guardDrafts } from '../state/drafts.ts'
import { State } from '../state/state-page.tsx'
import { Case, Cases } from './case.tsx'
import { follow, line, look } from './cluster.ts'
import { ConnectionNotice, SeenBy } from './connection.tsx'
import { Find } from './find.tsx'
import { Now } from './now.tsx'
import { Question } from './question.tsx'
import { Rumors } from './rumors.tsx'
import { followLink, Locked } from './token.tsx'

/** The place of each tab in the address, which bookmarks rely on, and its title. */
const TABS = [
  ['now', 'Members'],
  ['case', 'Failures'],
  ['rumors', 'Events'],
  ['state', 'Shared values'],
  ['activity', 'Requests and jobs'],
] as const
const KEYS = {
  '/': 'finds a member; Enter opens its page',
  Tab: 'moves to the next link, button or picture',
  '← ↑ → ↓': 'move between the squares of a picture',
  Enter: 'opens the member of a square',
  Esc: 'leaves a picture or the search',
}

function Dashboard() {
  const route = useSignal(location.hash)
  useEffect(() => {
    const move = (): void => {
      route.value = location.hash
    }
    addEventListener('hashchange', move)
    return () => removeEventListener('hashchange', move)
  }, [route])
  const [page = 'now', ...rest] = route.value.replace(/^#/, '').split('/')
  const tab = TABS.some(([place]) => place === page) ? page : 'now'
  const name = decoded(rest.join('/'))
  return (
    <div class={line.value === 'lost' ? 'stale' : ''}>
      <ConnectionNotice />
      <header>
        <span class="brand">hearsay</span>
        <nav>
          {TABS.map(([place, title]) => (
            <a key={place} href={`#${place}`} aria-current={place === tab ? 'page' : undefined}>
              {title}
            </a>
          ))}
        </nav>
        <SeenBy />
        <Find />
        <Keys keys={KEYS} />
      </header>
      <main tabIndex={-1}>
        <Unsaved place={route.value} />
        {line.value === 'locked' ? (
          <Locked onOpen={look} />
        ) : page === 'rumors' ? (
          <Rumors id={name} />
        ) : page === 'state' ? (
          <State path={rest.map(decoded)} />
        ) : page === 'activity' ? (
          <Activity />
        ) : page === 'doctor' ? (
          <AllChecks />
        ) : page !== 'case' ? (
          <Now />
        ) : name === '' ? (
          <Cases />
        ) : (
          <Case key={name} name={name} />
        )}
      </main>
      <Question />
    </div>
  )
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** A link within a page replaces its content, so the view and the focus go to the start. */
function showStart({ target, ctrlKey, metaKey, shiftKey }: MouseEvent): void {
  const isLink = target instanceof Element && target.closest('main a[href^="#"]') !== null
  if (!isLink || ctrlKey || metaKey || shiftKey) return
  // The browser first records the present position, for its Back button.
  setTimeout(() => {
    document.querySelector('main')?.focus({ preventScroll: true })
    scrollTo(0, 0)
  })
}

const root = document.querySelector('#page')
// Each step is a task of its own: the script, the empty page, the questions to the agent.
if (root !== null) {
  setTimeout(async () => {
    // A new link in an open tab changes only the fragment.
    addEventListener(
      'hashchange',
      () => location.hash.startsWith('#token=') && followLink().then(look),
    )
    await followLink()
    render(<Dashboard />, root)
    addEventListener('click', showStart)
    guardDrafts()
    setTimeout(follow)
  })
}
