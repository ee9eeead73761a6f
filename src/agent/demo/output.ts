// Prints the output of `hearsay up`: for people, scenes with a table and a verdict; in JSON, one
// object for each step.

import { printWhy } from '../commands/why.ts'
import { type DetectionTimes, detectionText } from '../detection.ts'
import type { AnswerOf } from '../http/routes.ts'
import type { CoverageJson, StreamItem, WhyJson } from '../http/shapes.ts'
import { coverageTable } from '../terminal/coverage-table.ts'
import { eventLine } from '../terminal/event-line.ts'
import { membersTable } from '../terminal/members-table.ts'
import type { Printer } from '../terminal/printer.ts'
import { alignedLines, type Table } from '../terminal/table.ts'
import { plural } from '../terminal/text.ts'
import { measuredText } from '../terminal/time.ts'
import type { Actor } from './members.ts'
import type { Noticing, Step } from './scenes.ts'

export class DemoOutput {
  readonly #print: Printer
  #count = 0
  #sceneNumber = 0

  constructor(print: Printer) {
    this.#print = print
  }

  open(count: number, where = 'each in its own process'): void {
    this.#count = count
    const each = count === 1 ? 'running in its own process' : where
    this.#line(`${plural(count, 'real member')} on this machine, ${each}`)
  }

  scene(_step: Step['step'], title: string): void {
    this.#sceneNumber += 1
    this.#line()
    this.#line(this.#print.paint('bold', `${this.#sceneNumber}  ${title}`))
  }

  note(text: string): void {
    this.#line(`   ${text}`)
  }

  memberTable(list: AnswerOf<'members'>): void {
    this.table(membersTable(list.members, { at: list.at, isWide: false }))
  }

  coverage(report: CoverageJson): void {
    this.table(coverageTable(report))
  }

  /** Prints the expected times before they are measured. */
  foretell(times: DetectionTimes): void {
    this.#line(`   expected: detected ${detectionText(times)}`)
  }

  noticing(name: string, killedMs: number, { firstSuspect, firstFailed }: Noticing): void {
    const after = (atMs: number) => measuredText(Math.max(0, atMs - killedMs))
    if (firstSuspect !== undefined) {
      this.#line(
        `   ${firstSuspect.by} was the first to suspect it, after ${after(firstSuspect.atMs)}`,
      )
    }
    if (firstFailed !== undefined) {
      const { by, atMs } = firstFailed
      this.#line(`   ${by} was the first to declare ${name} failed, after ${after(atMs)}`)
    }
  }

  why(report: WhyJson): void {
    if (this.#print.isJson) return
    printWhy(report, this.#print, '   ')
  }

  /** Prints the result of a step, and returns it. */
  tell(step: Step): Step {
    const { print } = { print: this.#print }
    if (print.isJson) {
      const { measuredMs, ...rest } = step
      print.item('Step', {
        ...rest,
        measuredMs: measuredMs === undefined ? null : round(measuredMs),
      })
      return step
    }
    const sign = step.ok ? print.paint('green', '✓') : print.paint('red', '✗')
    const needsReason = step.boundsStall && (step.measuredMs ?? Infinity) > step.boundMs
    const limit = `(limit ${measuredText(step.boundMs)}${needsReason ? ' without progress' : ''})`
    this.#line(`   ${sign} ${this.#verdict(step)} ${limit}`)
    return step
  }

  /** Prints the last line: whether all steps kept their limits. */
  close(steps: readonly Step[]): void {
    const print = this.#print
    if (this.#count === 1)
      this.#line('   events and failure detection need at least two members: hearsay up 2')
    const held = steps.filter((step) => step.ok).length
    if (print.isJson) {
      print.item('Summary', { steps: steps.length, held, ok: held === steps.length })
      return
    }
    const text = `${held} of ${plural(steps.length, 'step')} within the limit`
    const shade = held === steps.length ? 'green' : 'red'
    this.#line()
    this.#line(print.paint(shade, `${held === steps.length ? '✓' : '✗'} ${text}`))
  }

  /** Prints the commands that the user can try next. */
  stay(someName: string | undefined, first: Pick<Actor, 'address' | 'link'>): void {
    const isAlone = this.#count === 1
    const lines = [
      '',
      `${isAlone ? 'It keeps' : 'They keep'} running. To see ${isAlone ? 'it' : 'them'} in a browser, open ${first.link}`,
      'Commands to try in a second terminal:',
      '  npx hearsay members',
      ...(someName === undefined ? [] : [`  npx hearsay why ${someName}`]),
      '  npx hearsay event hello "from me" --wait',
      '  npx hearsay doctor',
      `${agentLine(first.address).padEnd(36)} joins as member ${this.#count + 1}`,
      `Ctrl-C stops ${isAlone ? 'it' : 'them all'}. Events:`,
    ]
    if (!this.#print.isJson) for (const line of lines) this.#print.talk(line)
  }

  /** Prints an event that happens while the members go on running. */
  happening(item: StreamItem): void {
    const print = this.#print
    if (print.isJson) print.item(item.kind, item)
    else print.line(eventLine(item, print.paint))
  }

  #verdict({ step, measuredMs }: Step): string {
    const time = measuredMs === undefined ? undefined : measuredText(measuredMs)
    switch (step) {
      case 'join':
        if (this.#count === 1)
          return time === undefined ? 'it did not start in time' : `started after ${time}`
        return time === undefined
          ? 'not all members see each other'
          : `all members see each other after ${time}`
      case 'rumor':
        return time === undefined
          ? 'not all members received it'
          : `all members received it after ${time}`
      case 'topic':
        return time === undefined
          ? 'not all subscribers received it'
          : `all subscribers received it after ${time}`
      case 'source-ends':
      case 'tenth-ends':
        return time === undefined
          ? 'not all living members received it'
          : `all living members received it after ${time}`
      case 'failure':
        return time === undefined
          ? 'not all members detected it'
          : `all other members detected it after ${time}`
      case 'why':
        return time === undefined ? 'there is no evidence for the failure' : `answered in ${time}`
      case 'return':
        return time === undefined
          ? 'it did not return in time'
          : `all members see it alive again after ${time}`
    }
  }

  table(table: Table): void {
    if (this.#print.isJson) return
    for (const line of alignedLines(table, this.#print.paint)) this.#line(`   ${line}`)
  }

  #line(text = ''): void {
    if (!this.#print.isJson) this.#print.line(text)
  }
}

/** Without `--join`, an agent with `--dev` looks for others at the default ports only. */
function agentLine(firstAddress: string): string {
  const isDefault = firstAddress.endsWith(':7946')
  return `  npx hearsay agent --dev${isDefault ? '' : ` --join ${firstAddress}`}`
}

function round(ms: number): number {
  return Math.round(ms * 1000) / 1000
}
