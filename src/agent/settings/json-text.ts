// Parses JSON as people write it: with comments, and a comma after the last entry. Refuses a
// repeated key, since one of its values would be lost. Errors name line and column, and never quote
// a value, which may be a secret in the wrong place.

import { type JSONVisitor, printParseErrorCode, visit } from 'jsonc-parser'

export interface ParsedJson {
  readonly value: unknown
  /** The line on which each entry of the outermost object begins. */
  readonly lineByKey: ReadonlyMap<string, number>
  /** The text without comments and last commas. Numbers keep all their digits. */
  readonly strict: string
}

/** The parser is recursive. */
const DEPTH_MAX = 256

const PROBLEMS: Readonly<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  InvalidSymbol: 'invalid JSON; names and texts need straight double quotes',
  InvalidNumberFormat: 'a number expected',
  PropertyNameExpected: 'a name in double quotes expected',
  ValueExpected: 'a value expected',
  ColonExpected: 'a colon expected',
  CommaExpected: 'a comma expected',
  CloseBraceExpected: 'a comma or } expected',
  CloseBracketExpected: 'a comma or ] expected',
  EndOfFileExpected: 'the end of the file expected',
  InvalidCommentToken: 'a comment is not allowed here',
  UnexpectedEndOfComment: 'this comment does not end',
  UnexpectedEndOfString: 'this text does not end on its line',
  UnexpectedEndOfNumber: 'this number lacks its last digits',
  InvalidUnicode: String.raw`this text has a \ that must be written \\, or a \u without four digits`,
  InvalidEscapeCharacter: String.raw`this text has a \ that must be written \\`,
  InvalidCharacter: String.raw`this text has a tab or another control character; write a tab as \t`,
  '<unknown ParseErrorCode>': 'JSON expected',
}

/** Parses the whole text. Throws an `Error` that names line and column. */
export function parseJson(text: string): ParsedJson {
  if (text.trim() === '') refuse(0, 0, 'the file is empty')
  const lineByKey = new Map<string, number>()
  /** The keys of each open object or list, the outermost first. */
  const open: Map<string, number>[] = []
  const characters = text.split('')
  let lastComma: number | undefined

  const begin: JSONVisitor['onObjectBegin'] = (_at, _length, line, column) => {
    if (open.length === DEPTH_MAX) refuse(line, column, `more than ${DEPTH_MAX} levels`)
    open.push(open.length === 0 ? lineByKey : new Map())
    lastComma = undefined
  }
  const end = () => {
    open.pop()
    if (lastComma !== undefined) characters[lastComma] = ''
    lastComma = undefined
  }
  const visitor: JSONVisitor = {
    onObjectBegin: begin,
    onArrayBegin: begin,
    onObjectEnd: end,
    onArrayEnd: end,
    onObjectProperty: (key, _at, _length, line, column) => {
      if (open.at(-1)?.has(key)) refuse(line, column, `${JSON.stringify(key)} is given twice`)
      open.at(-1)?.set(key, line + 1)
    },
    onSeparator: (separator, at) => {
      lastComma = separator === ',' ? at : undefined
    },
    onLiteralValue: () => {
      lastComma = undefined
    },
    onComment: (at, length) => void characters.fill('', at, at + length),
    onError: (code, _at, _length, line, column) =>
      refuse(line, column, PROBLEMS[printParseErrorCode(code)]),
  }
  visit(text, visitor, { allowTrailingComma: true })
  const strict = characters.join('')
  return { value: JSON.parse(strict), lineByKey, strict }
}

/** The parser counts lines and columns from 0. */
function refuse(line: number, column: number, problem: string): never {
  throw new Error(`line ${line + 1}, column ${column + 1}: ${problem}`)
}
