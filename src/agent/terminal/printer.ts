// Prints the answer of a command in the requested format: a table, JSON, one JSON object a line,
// names or CSV. Data goes to standard output, remarks and progress to standard error; progress only
// on a terminal.

import { apiVersion, type Io } from '../contract.ts'
import { csvText } from './csv.ts'
import { fitted, foldedCommand, wrapped } from './fit.ts'
import { type ColorChoice, type Paint, paintFor, type Shade } from './style.ts'
import { alignedLines, stackedLines, type Table, tabbedLines } from './table.ts'
import { jsonText, visible, widthOf } from './text.ts'

export const formats = ['json', 'ndjson', 'wide', 'name', 'csv'] as const
export type OutputForm = (typeof formats)[number]
export type Format = 'text' | OutputForm

export interface PrinterSettings {
  readonly format: Format
  readonly color: ColorChoice
  readonly quiet: boolean
}

/** The result of a command, before its format is chosen. */
export interface Answer {
  readonly kind: string
  readonly body: object
  /** For `ndjson`: one object a line instead of the whole body. */
  readonly items?: { readonly kind: string; readonly rows: readonly object[] }
  /** For `-o name`. */
  readonly names?: readonly string[]
  /** For `-o csv`; only commands that offer this form need it. */
  readonly csv?: Table
  /** For people. */
  readonly text: () => void
}

export class Printer {
  readonly format: Format
  /** Paint for standard output. */
  readonly paint: Paint
  /** Paint for standard error. */
  readonly paintTalk: Paint
  readonly #io: Io
  readonly #quiet: boolean
  /** Widths of the progress lines that are on the terminal now. */
  #shownWidths: readonly number[] = []

  constructor(io: Io, settings: PrinterSettings) {
    this.#io = io
    this.format = settings.format
    this.#quiet = settings.quiet
    this.paint = paintFor(io.out, settings.color, io.env)
    this.paintTalk = paintFor(io.err, settings.color, io.env)
  }

  get isJson(): boolean {
    return this.format === 'json' || this.format === 'ndjson'
  }

  /** True if a person sees progress: standard error is a terminal, and `--quiet` was not given. */
  get showsProgress(): boolean {
    return !this.#quiet && this.#io.err.isTerminal
  }

  /** True if standard output is a terminal, so that a person reads it. */
  get isWatched(): boolean {
    return this.#io.out.isTerminal
  }

  /** Prints an answer in the requested format. */
  answer(answer: Answer): void {
    if (this.format === 'json') this.#write(`${jsonText(this.#dressed(answer), 2)}\n`)
    else if (this.format === 'ndjson') this.#lines(answer)
    else if (this.format === 'name') for (const name of answer.names ?? []) this.line(visible(name))
    else if (this.format === 'csv') this.#write(csvText(answer.csv ?? { columns: [], rows: [] }))
    else answer.text()
  }

  /** Prints one object of a stream, on one line. */
  item(kind: string, body: object): void {
    this.#write(`${jsonText({ apiVersion, kind, ...body })}\n`)
  }

  /** Prints a line of data; the caller has escaped it. */
  line(text = ''): void {
    this.#write(`${text}\n`)
  }

  /** Prints raw bytes. Only where standard output is no terminal, which they could control. */
  bytes(bytes: Uint8Array): void {
    this.endProgress()
    this.#io.out.writeBytes(bytes)
  }

  /** Prints a table: aligned on a terminal, with tabs in a pipe. */
  table(table: Table): void {
    const aligned = this.#io.out.isTerminal
    for (const line of aligned ? alignedLines(table, this.paint) : tabbedLines(table)) {
      this.line(line)
    }
  }

  /** Prints a table of figures: like `table`, but stacked if the terminal is too narrow for it. */
  figures(table: Table): void {
    const { isTerminal, columns } = this.#io.out
    const widest = Math.max(...alignedLines(table, this.paint).map(widthOf))
    if (!isTerminal || widest <= columns) return this.table(table)
    for (const line of stackedLines(table, columns, this.paint)) this.line(line)
  }

  /** Prints sentences, broken between words if the terminal is too narrow. */
  prose(text: string, shade?: Shade): void {
    const { isTerminal, columns } = this.#io.out
    for (const line of isTerminal ? wrapped(text, columns) : [text]) {
      this.line(shade === undefined ? line : this.paint(shade, line))
    }
  }

  /** Prints the command that repeats the result; if it is too long, in lines that can be pasted. */
  again(command: string, word = 'again'): void {
    const text = `${word}: ${command}`
    const { platform, err } = this.#io
    // The shells of Windows do not accept a backslash at the end of a line.
    const isFolded = err.isTerminal && platform !== 'win32' && widthOf(text) > err.columns
    for (const line of isFolded ? foldedCommand(text, err.columns) : [text]) {
      this.talk(this.paintTalk('dim', line))
    }
  }

  /** Prints a remark on standard error, unless `--quiet`. */
  talk(text: string): void {
    if (this.#quiet) return
    this.endProgress()
    this.#io.err.write(`${text}\n`)
  }

  /** Replaces the last progress line; does nothing if standard error is no terminal. */
  progress(text: string): void {
    this.progressLines([this.paintTalk('dim', text)])
  }

  /**
   * Replaces the progress by these coloured lines. They are cut to the width of the terminal; if
   * there are too many for its height, only the last one is shown.
   */
  progressLines(lines: readonly string[]): void {
    if (!this.showsProgress) return
    const { columns, rows } = this.#io.err
    // Leave the last column free: a few terminals wrap as soon as it is used.
    const shown = lines.slice(lines.length > rows ? -1 : 0).map((one) => fitted(one, columns - 1))
    const back = this.#erasing()
    this.#shownWidths = shown.map(widthOf)
    this.#io.err.write(`${back}${shown.join('\n')}`)
  }

  /** Removes the progress from the terminal. */
  endProgress(): void {
    if (this.#shownWidths.length === 0) return
    const back = this.#erasing()
    this.#shownWidths = []
    this.#io.err.write(back)
  }

  /** Returns the codes that go back to the start of the progress and erase all from there on. */
  #erasing(): string {
    const { columns } = this.#io.err
    // If the terminal was narrowed since, these lines have wrapped and take more rows.
    const rows = this.#shownWidths.reduce(
      (sum, width) => sum + Math.max(1, Math.ceil(width / columns)),
      0,
    )
    return rows > 1 ? `\r\u001b[${rows - 1}A\u001b[J` : '\r\u001b[2K'
  }

  #lines(answer: Answer): void {
    if (answer.items === undefined) this.#write(`${jsonText(this.#dressed(answer))}\n`)
    else for (const row of answer.items.rows) this.item(answer.items.kind, row)
  }

  #dressed(answer: Answer): object {
    return { apiVersion, kind: answer.kind, ...answer.body }
  }

  #write(text: string): void {
    this.endProgress()
    this.#io.out.write(text)
  }
}
