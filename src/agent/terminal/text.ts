// Prepares text for people. Escapes control characters, bidirectional overrides and the like as
// \u{…}, measures the width of text, and shortens lists. Names, tags and payloads of other members
// must be escaped here before they reach a terminal.

import stringWidth from 'fast-string-width'
import { HOSTILE, visible } from '../../host/base/visible.ts'

export { pasted } from './pasted.ts'
export { visible }

/** Formats JSON without raw control or bidirectional characters in its strings; same data. */
export function jsonText(value: unknown, indent = 0): string {
  const text = JSON.stringify(value, undefined, indent)
  // These line breaks are between fields; JSON.stringify has escaped those within strings.
  return text.replace(HOSTILE, (character) => (character === '\n' ? '\n' : escapeUnits(character)))
}

function escapeUnits(character: string): string {
  let escaped = ''
  for (let at = 0; at < character.length; at++) {
    escaped += `\\u${character.charCodeAt(at).toString(16).padStart(4, '0')}`
  }
  return escaped
}

/** Returns the columns that a text takes on a terminal. Colour codes take none. */
export function widthOf(text: string): number {
  return stringWidth(text)
}

/** Writes the commands of a hint as the user has to type them: with npx if npx ran this one. */
export function asTyped(text: string, env: Readonly<Record<string, string | undefined>>): string {
  return env.npm_command === 'exec' ? text.replace(/\bhearsay (?=[a-z-])/g, 'npx hearsay ') : text
}

/** `1 member`, `2 members`. */
export function plural(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** `a`, `a and b`, `a, b and c`; at most `max` items, then `… and 7 more`. */
export function listed(items: readonly string[], max = 8): string {
  if (items.length > max) {
    return `${items.slice(0, max).join(', ')} and ${items.length - max} more`
  }
  if (items.length < 2) return items.join('')
  return `${items.slice(0, -1).join(', ')} and ${items[items.length - 1] ?? ''}`
}

/** The same for names from other members, which it escapes. */
export function visibleList(names: readonly string[]): string {
  return listed(names.map((name) => visible(name)))
}
