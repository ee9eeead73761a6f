// Fits lines to the width of a terminal: cuts coloured lines, and breaks sentences between words
// and commands between flags. A line that wraps takes two rows, so code that goes back by counting
// lines would end one row too low.

import { widthOf } from './text.ts'

// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape that paint begins with.
const PAINT = /(\u001b\[[0-9;]*m)/

/** Cuts a line to so many columns. A cut line ends with `…` and keeps all colour codes. */
export function fitted(line: string, columns: number): string {
  if (widthOf(line) <= columns) return line
  let room = Math.max(0, columns - 1)
  let isCut = false
  const parts = line.split(PAINT).map((part, at) => {
    if (!isText(part, at)) return part
    if (isCut) return ''
    const kept = cutText(part, room)
    room -= widthOf(kept)
    isCut = kept !== part
    return isCut && columns > 0 ? `${kept}…` : kept
  })
  return parts.join('')
}

/** Breaks text between words into lines of at most so many columns; a longer word stays whole. */
export function wrapped(text: string, columns: number): readonly string[] {
  return joined(text.split(' '), columns)
}

/** Breaks a command line before flags, so that its lines can be pasted as they are. */
export function foldedCommand(command: string, columns: number): readonly string[] {
  const lines = joined(command.split(/ (?=--)/), columns - FOLD.length)
  return lines.map((line, at) => (at < lines.length - 1 ? line + FOLD : line))
}

/** Tells a shell that the command continues on the next line. */
const FOLD = ' \\'

function joined(pieces: readonly string[], columns: number): readonly string[] {
  const lines: string[] = []
  for (const piece of pieces) {
    const longer = `${lines.at(-1) ?? ''} ${piece}`
    if (lines.length > 0 && widthOf(longer) <= columns) lines[lines.length - 1] = longer
    else lines.push(piece)
  }
  return lines
}

/** True for text: a split at a group returns text and colour codes in turn, text first. */
function isText(_part: string, at: number): boolean {
  return at % 2 === 0
}

function cutText(text: string, room: number): string {
  let kept = ''
  let width = 0
  for (const { segment: character } of new Intl.Segmenter().segment(text)) {
    width += widthOf(character)
    if (width > room) break
    kept += character
  }
  return kept
}
