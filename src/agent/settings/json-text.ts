// Parses JSON as people write it: with comments, and a comma after the last entry. Refuses a
// repeated key, since one of its values would be lost. Errors name line and column, and never quote
// the text, which may be a secret in the wrong place.

import { lineAt } from './decode-text.ts'

/** A parsed value, and the line on which each entry of the outermost object begins. */
export interface ParsedJson {
  readonly value: unknown
  readonly lineByKey: ReadonlyMap<string, number>
}

const DEPTH_MAX = 32
const SPACE = /(?:[\s\ufeff]+|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y
const STRING = /"(?:[^"\\\p{Cc}]|\\(?:["\\/bfnrt]|u[0-9A-Fa-f]{4}))*"/uy
const SCALAR = /(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.+-])/y

/** Parses the whole text. Throws an `Error` that names line and column. */
export function parseJson(text: string): ParsedJson {
  return new Parser(text).whole()
}

/** The same text as strict JSON, without comments, white space and last commas. Numbers keep all their digits. */
export function strictJson(text: string): string {
  parseJson(text)
  // Each pattern matches strings first, so that they stay as they are.
  return text
    .replace(/("(?:[^"\\]|\\.)*")|\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\//g, '$1')
    .replace(/("(?:[^"\\]|\\.)*")|,(?=[\]}])/g, '$1')
}

class Parser {
  readonly #text: string
  readonly #lineByKey = new Map<string, number>()
  #at = 0
  #depth = 0
  #line = 1
  #lineFrom = 0

  constructor(text: string) {
    this.#text = text
  }

  whole(): ParsedJson {
    const value = this.#value()
    if (this.#next() !== '') throw this.#syntaxError('the end of the file expected')
    return { value, lineByKey: this.#lineByKey }
  }

  #value(): unknown {
    const next = this.#next()
    if (next === '{') return this.#nested(() => this.#object())
    if (next === '[') return this.#nested(() => this.#list())
    if (next === '"') return this.#string()
    const scalar = this.#take(SCALAR)
    if (scalar === undefined) throw this.#syntaxError(missing(next))
    return JSON.parse(scalar)
  }

  #nested<T>(read: () => T): T {
    this.#depth += 1
    if (this.#depth > DEPTH_MAX) throw this.#syntaxError(`more than ${DEPTH_MAX} levels`)
    this.#at += 1
    const value = read()
    this.#at += 1
    this.#depth -= 1
    return value
  }

  #object(): object {
    const entries = new Map<string, unknown>()
    while (this.#next() !== '}') {
      if (this.#next() !== '"') throw this.#syntaxError('a name in double quotes, or } expected')
      const at = this.#at
      const key = this.#string()
      if (entries.has(key)) throw this.#syntaxError(`${JSON.stringify(key)} is given twice`, at)
      if (this.#depth === 1) this.#lineByKey.set(key, this.#lineOfNext(at))
      if (this.#next() !== ':') throw this.#syntaxError('a colon expected')
      this.#at += 1
      entries.set(key, this.#value())
      this.#comma('}')
    }
    return Object.fromEntries(entries)
  }

  #list(): readonly unknown[] {
    const items: unknown[] = []
    while (this.#next() !== ']') {
      items.push(this.#value())
      this.#comma(']')
    }
    return items
  }

  #comma(end: string): void {
    const next = this.#next()
    if (next === ',') this.#at += 1
    else if (next !== end) throw this.#syntaxError(`a comma or ${end} expected`)
  }

  #string(): string {
    const raw = this.#take(STRING)
    if (raw !== undefined) return JSON.parse(raw)
    throw this.#syntaxError(String.raw`this text does not end, or has a \ that must be written \\`)
  }

  /** Returns the line of an entry. Counts from the entry before, since a file may have many. */
  #lineOfNext(at: number): number {
    this.#line += lineAt(this.#text.slice(this.#lineFrom, at), at) - 1
    this.#lineFrom = at
    return this.#line
  }

  /** Returns the next character that is neither white space nor comment; empty at the end. */
  #next(): string {
    this.#take(SPACE)
    return this.#text[this.#at] ?? ''
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const [found] = pattern.exec(this.#text) ?? []
    this.#at += found?.length ?? 0
    return found
  }

  #syntaxError(what: string, at = this.#at): Error {
    const column = at - this.#text.lastIndexOf('\n', at - 1)
    return new Error(`line ${lineAt(this.#text, at)}, column ${column}: ${what}`)
  }
}

function missing(next: string): string {
  if (next === '') return 'the file is empty, or ends too early'
  return next === "'" ? 'double quotes expected, not single ones' : 'a value expected'
}
