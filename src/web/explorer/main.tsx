// The explorer: one page that shows how gossip spreads and what it costs. Each scene is rendered in
// a task of its own; the first one replaces the still picture.

import { type FunctionComponent, render } from 'preact'
import { addKeys, RUN_KEYS } from '../keys.tsx'
import { inSlices } from '../slices.ts'
import { Bill } from './bill.tsx'
import { Break } from './break.tsx'
import { Count } from './count.tsx'
import { DeadOrSlow } from './dead-or-slow.tsx'
import { Race } from './race.tsx'
import { playRace, raceSeed } from './runs.ts'

/** A drag of the scroll bar causes no event, so the following also ends after this time. */
const FOLLOWED_MS = 3000

/** Starts a scene afresh whenever the reader asks for another race. */
function withEachRace(Scene: FunctionComponent): FunctionComponent {
  return () => <Scene key={raceSeed.value} />
}

function* putUp(root: Element): Generator<void> {
  yield* playRace()
  for (const Scene of [Race, withEachRace(Count), withEachRace(Break), DeadOrSlow, Bill]) {
    const container = document.createElement('div')
    render(<Scene />, container)
    if (Scene === Race) root.replaceChildren(container)
    else root.append(container)
    yield
  }
  addKeys(RUN_KEYS)
}

/**
 * The browser has looked for the scene of the address before it existed. The pictures above it get their
 * height only after some frames, so the view follows it until the reader acts.
 */
function showSceneOfAddress(root: Element): void {
  const scene = document.getElementById(location.hash.slice(1))
  if (scene === null) return
  const observer = new ResizeObserver(() => scene.scrollIntoView())
  observer.observe(root)
  const stop = (): void => observer.disconnect()
  for (const type of ['pointerdown', 'wheel', 'keydown'])
    addEventListener(type, stop, { once: true })
  setTimeout(stop, FOLLOWED_MS)
}

const root = document.querySelector('main')
if (root !== null) inSlices(putUp(root), () => showSceneOfAddress(root))
