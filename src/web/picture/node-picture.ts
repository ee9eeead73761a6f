// Draws a run, for all pages: a square for each node on one canvas, and moving messages on another
// above it. Nothing is painted while out of view.

import { FATE, type TracedRun } from '../../sim/lab/traced/traced-run.ts'
import type { Layout } from './layout.ts'
import { coloursOf, drawCrossed, resize, type Square, SquareCanvas } from './square-canvas.ts'

/** A moment of a run: `steps` are over, and `part` (0 … 1) of the next one. */
export interface Moment {
  readonly steps: number
  readonly part: number
}

export interface PictureStyle {
  /** Shows only nodes that know the news, and no messages: for columns that grow. */
  readonly isGrowing: boolean
}

/** Of more messages at a time, only a part is drawn, since the eye cannot tell them apart. */
export const MESSAGES_SHOWN_MAX = 400

const STATE = {
  uninformed: 0,
  knows: 1,
  source: 2,
  crashed: 3,
  crashedKnowing: 4,
} as const

interface Colours {
  readonly uninformed: string
  readonly knows: string
  readonly news: string
  readonly lost: string
  readonly crashed: string
}

export class NodePicture {
  readonly #nodes: HTMLCanvasElement
  readonly #messages: HTMLCanvasElement
  readonly #root: HTMLElement
  readonly #squares: SquareCanvas
  #layout: Layout | undefined
  #colours: Colours
  #style: PictureStyle = { isGrowing: false }
  #hasMessages = false
  #isInView = false
  #isSized = false

  /** `root` contains two canvases, the one for nodes first. */
  constructor(root: HTMLElement) {
    const [nodes, messages] = root.querySelectorAll('canvas')
    if (nodes === undefined || messages === undefined) throw new Error('two canvases are missing')
    this.#root = root
    this.#nodes = nodes
    this.#messages = messages
    this.#squares = new SquareCanvas(nodes)
    this.#colours = readColours(root)
  }

  /** Out of view, the picture takes its place on the page but is not painted. */
  set isInView(isInView: boolean) {
    this.#isInView = isInView
  }

  /** Moves the nodes; the next `draw` paints the whole picture again. */
  place(layout: Layout): void {
    const { width, height } = layout
    if (this.#layout?.width !== width || this.#layout.height !== height) {
      this.#isSized = false
      for (const { style } of [this.#nodes, this.#messages]) {
        style.width = `${width}px`
        style.height = `${height}px`
      }
    }
    this.#layout = layout
    this.#squares.forget()
  }

  /** Reads the colours of the page again, after they have changed. */
  recolour(): void {
    this.#colours = readColours(this.#root)
    this.#squares.forget()
  }

  /** Draws a moment of a run; returns how many messages each drawn one stands for. */
  draw(run: TracedRun, moment: Moment, style: PictureStyle): number {
    if (this.#layout === undefined || !this.#isInView) return 1
    if (!this.#isSized) {
      for (const canvas of [this.#nodes, this.#messages]) resize(canvas, this.#layout)
      this.#isSized = true
    }
    if (style.isGrowing !== this.#style.isGrowing) this.#squares.forget()
    this.#style = style
    this.#drawNodes(run, moment.steps)
    return style.isGrowing ? 1 : this.#drawMessages(run, moment)
  }

  #drawNodes(run: TracedRun, steps: number): void {
    const layout = this.#layout
    if (layout === undefined) return
    this.#squares.draw({
      count: run.nodes,
      stateOf: (node) => stateOf(run, node, steps),
      squareOf: (node) => this.#squareOf(layout, node),
      paint: (context, square, state) => this.#drawNode(context, square, state),
    })
  }

  #drawNode(context: CanvasRenderingContext2D, square: Square, state: number): void {
    const { uninformed, knows, news, crashed } = this.#colours
    if (this.#style.isGrowing && state === STATE.uninformed) return
    const isDown = state === STATE.crashed || state === STATE.crashedKnowing
    if (isDown) return drawCrossed(context, square, state === STATE.crashed ? crashed : knows)
    context.fillStyle =
      state === STATE.source ? news : state === STATE.uninformed ? uninformed : knows
    const [x, y, side] = square
    context.fillRect(x, y, side, side)
  }

  /** The source is as large as nine other nodes, where there is room for it. */
  #squareOf({ xy, pitch, side, isWide }: Layout, node: number): Square {
    const x = xy[2 * node] ?? 0
    const y = xy[2 * node + 1] ?? 0
    if (node !== 0 || !isWide) return [x, y, side]
    return [x, y, 2 * pitch + side]
  }

  #drawMessages(run: TracedRun, { steps, part }: Moment): number {
    const layout = this.#layout
    const context = this.#messages.getContext('2d')
    if (layout === undefined || context === null) return 1
    if (this.#hasMessages) context.clearRect(0, 0, layout.width, layout.height)
    this.#hasMessages = part > 0
    const [from, to] = part > 0 ? run.messagesOf(steps + 1) : [0, 0]
    const each = Math.max(1, Math.ceil((to - from) / MESSAGES_SHOWN_MAX))
    const size = Math.max(3, layout.side * 0.7)
    for (let index = from; index < to; index += each) {
      this.#drawMessage(context, layout, run, { index, part, size })
    }
    return each
  }

  #drawMessage(
    context: CanvasRenderingContext2D,
    layout: Layout,
    run: TracedRun,
    { index, part, size }: { readonly index: number; readonly part: number; readonly size: number },
  ): void {
    const { from, to, fate } = run.message(index)
    const way = ease(part)
    const [x1, y1, side1] = this.#squareOf(layout, from)
    const [x2, y2, side2] = this.#squareOf(layout, to)
    const isLost = fate === FATE.lost
    // A lost message stops before it reaches its receiver.
    const reach = isLost ? Math.min(way, LOST_AT) : way
    const x = x1 + side1 / 2 + (x2 + side2 / 2 - x1 - side1 / 2) * reach
    const y = y1 + side1 / 2 + (y2 + side2 / 2 - y1 - side1 / 2) * reach
    context.fillStyle = this.#colours.news
    context.fillRect(x - size / 2, y - size / 2, size, size)
    if (!isLost || way < LOST_AT) return
    context.lineWidth = 1.5
    context.strokeStyle = this.#colours.lost
    context.strokeRect(x - size, y - size, 2 * size, 2 * size)
  }
}

/** The part of its way after which a lost message disappears. */
const LOST_AT = 0.7

function stateOf(run: TracedRun, node: number, steps: number): number {
  const knows = run.hasHeard(node, steps)
  if (run.hasCrashed(node, steps)) return knows ? STATE.crashedKnowing : STATE.crashed
  if (node === 0) return STATE.source
  return knows ? STATE.knows : STATE.uninformed
}

function ease(part: number): number {
  return part * part * (3 - 2 * part)
}

function readColours(root: HTMLElement): Colours {
  const colour = coloursOf(root)
  return {
    uninformed: colour('uninformed'),
    knows: colour('knows'),
    news: colour('news'),
    lost: colour('lost'),
    crashed: colour('crashed'),
  }
}
