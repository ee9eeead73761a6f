// A log of a virtual cluster for the message of a failed test: faults, and the member events of all
// nodes.

import type { MemberView } from '../../core/index.ts'
import type { Node, NodeEventKind } from '../../host/index.ts'
import type { Agenda } from '../../sim/network/index.ts'

/** The state of a node for the text of the log. */
export interface Told {
  readonly name: string
  readonly fate: 'runs' | 'frozen' | 'ended' | 'crashed'
  /** The rows of its member table; empty unless the node runs. */
  readonly views: readonly MemberView[]
}

const KEPT_MAX = 1000
const TOLD_MAX = 50
const NAMES_TOLD_MAX = 8
const FOLLOWED = [
  'member-join',
  'member-suspect',
  'member-refuted',
  'member-failed',
  'member-leave',
] as const satisfies readonly NodeEventKind[]

export class ClusterLog {
  readonly #agenda: Agenda
  #lines: string[] = []

  constructor(agenda: Agenda) {
    this.#agenda = agenda
  }

  /** Logs all member events of a node. */
  follow(node: Node): void {
    for (const kind of FOLLOWED) {
      node.on(kind, ({ member }) => this.note(`${node.name}: ${kind} ${member.name}`))
    }
  }

  /** Adds a line with the time; the log keeps the latest 500 to 1000 lines. */
  note(line: string): void {
    if (this.#lines.length >= KEPT_MAX) this.#lines.splice(0, KEPT_MAX / 2)
    this.#lines.push(`${timeText(this.#agenda.nowMs)}  ${line}`)
  }

  /** The seed, the state of each node, differences between member tables, and the last lines. */
  text({ seed, nodes }: { readonly seed: number; readonly nodes: readonly Told[] }): string {
    const running = nodes.filter(({ fate }) => fate === 'runs' || fate === 'frozen')
    const fates = nodes
      .filter(({ fate }) => fate !== 'runs')
      .map(({ name, fate }) => `${name} ${fate}`)
    return [
      `seed ${seed}, ${timeText(this.#agenda.nowMs)} of virtual time, ${running.length} of ${nodes.length} nodes run`,
      ...(fates.length === 0 ? [] : [fates.join(', ')]),
      ...views(running),
      'latest events:',
      ...this.#lines.slice(-TOLD_MAX).map((line) => `  ${line}`),
    ].join('\n')
  }
}

/** One line for each different member table, the most common one first. */
function views(nodes: readonly Told[]): readonly string[] {
  const namesByView = new Map<string, string[]>()
  for (const { name, views: rows } of nodes) {
    const view = viewText(rows)
    const names = namesByView.get(view)
    if (names === undefined) namesByView.set(view, [name])
    else names.push(name)
  }
  return [...namesByView]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([view, names]) => `${some(names)} ${names.length === 1 ? 'holds' : 'hold'} ${view}`)
}

function viewText(rows: readonly MemberView[]): string {
  const alive = rows.filter(({ status }) => status === 'alive').length
  const others = rows
    .filter(({ status }) => status !== 'alive')
    .map(({ name, status }) => `${name} ${status}`)
    .sort()
  return [`${alive} for alive`, ...(others.length === 0 ? [] : [some(others)])].join('; ')
}

function some(names: readonly string[]): string {
  const more = names.length - NAMES_TOLD_MAX
  const shown = names.slice(0, NAMES_TOLD_MAX).join(', ')
  return more > 0 ? `${shown} and ${more} more` : shown
}

function timeText(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`
}
