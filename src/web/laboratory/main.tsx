// The page of the laboratory.

import { render } from 'preact'
import { addKeys, RUN_KEYS } from '../keys.tsx'
import { playRun } from './bench.ts'
import { Laboratory, WORKING } from './laboratory.tsx'
import { readLink } from './settings.ts'

const root = document.querySelector('main')
if (root !== null) {
  root.textContent = WORKING
  const link = readLink(location.hash)
  playRun(link.settings, (run) => {
    root.replaceChildren()
    render(<Laboratory link={link} first={run} />, root)
    addKeys({
      ...RUN_KEYS,
      '← ↑ → ↓': 'move in the picture, once it has the focus',
      Enter: 'shows a node',
      Esc: 'hides it',
    })
  })
}
