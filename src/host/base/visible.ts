// Makes foreign text harmless for terminals and logs. Control characters, bidirectional overrides
// and the like are shown as \u{…}, so that they can neither forge a line nor move a cursor.

// Controls, formats (bidirectional marks, zero-width characters, soft hyphens), lone
// surrogates, private use, line and paragraph separators, and whatever else draws nothing. Node
// reads alternatives in a third of the time that one set of them takes.
export const HOSTILE = /\p{Cc}|\p{Cf}|\p{Cs}|\p{Co}|\p{Zl}|\p{Zp}|\p{DI}/gu

/** `text` with every character that could forge output shown as `\u{…}`, cut at `max`. */
export function visible(text: string, max = 256): string {
  const cut = text.length > max ? `${text.slice(0, max - 1)}…` : text
  return cut.replace(HOSTILE, (character) => `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`)
}
