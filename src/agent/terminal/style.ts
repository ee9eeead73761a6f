// Colours output only on a terminal and without NO_COLOR, or as `--color` says. Colour never
// carries meaning alone; the word is always there too.

import { styleText } from 'node:util'
import type { Environment, Sink } from '../contract.ts'

export type ColorChoice = 'auto' | 'always' | 'never'
export type Shade = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan'

/** Colours a text, or returns it unchanged. */
export type Paint = (shade: Shade, text: string) => string

/** Tells whether an output gets colour. */
export function hasColor(sink: Sink, choice: ColorChoice, env: Environment): boolean {
  if (choice !== 'auto') return choice === 'always'
  const refused = env.NO_COLOR !== undefined && env.NO_COLOR !== ''
  return sink.isTerminal && !refused && env.TERM !== 'dumb'
}

/** Returns the function that colours text for an output. */
export function paintFor(sink: Sink, choice: ColorChoice, env: Environment): Paint {
  if (!hasColor(sink, choice, env)) return (_, text) => text
  return (shade, text) => (text === '' ? text : styleText(shade, text, { validateStream: false }))
}

/** Returns the colour of a member's status. */
export function shadeOf(status: string): Shade {
  if (status === 'alive') return 'green'
  if (status === 'suspect') return 'yellow'
  if (status === 'failed') return 'red'
  return 'dim'
}
