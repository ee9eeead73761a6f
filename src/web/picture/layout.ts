// Computes the position of each node in a picture: in a grid, or in columns by the round in which
// it heard. A position is the upper left corner of a square; node 0, the source, has room for nine.

import { Draws } from '../../sim/lab/rounds/draws.ts'

export interface Layout {
  /** x and y of each node in turn, in CSS pixels. */
  readonly xy: Float32Array
  /** Side of a square, and the distance between the corners of two neighbours. */
  readonly side: number
  readonly pitch: number
  readonly width: number
  readonly height: number
  /** True if the source has room for three by three squares. */
  readonly isWide: boolean
}

export interface Box {
  readonly width: number
  readonly height: number
}

export interface RowOptions {
  readonly width: number
  readonly pitch: number
}

/** Side of the source in a grid, in squares. */
const SOURCE_SIDE = 3
const SOURCE_EXTRA = SOURCE_SIDE * SOURCE_SIDE - 1
/** With fewer nodes the source gets an ordinary square. */
const SOURCE_WIDE_FROM = 100

/** Returns a grid that fills the box as well as possible, with the source in the middle. */
export function gridLayout(nodes: number, box: Box): Layout {
  const isWide = nodes >= SOURCE_WIDE_FROM
  const { columns, rows } = gridOf(nodes + (isWide ? SOURCE_EXTRA : 0), box)
  const pitch = Math.min(box.width / columns, box.height / rows)
  const middle = {
    column: Math.floor((columns - (isWide ? SOURCE_SIDE : 1)) / 2),
    row: Math.floor((rows - (isWide ? SOURCE_SIDE : 1)) / 2),
  }
  const size = isWide ? SOURCE_SIDE : 1
  // Cells left over in the last row stay empty. The order of nodes is random, but always the same.
  const cells = new Int32Array(nodes - 1)
  for (let cell = 0, count = 0; count < cells.length; cell++) {
    const column = (cell % columns) - middle.column
    const row = Math.floor(cell / columns) - middle.row
    const isSource = column >= 0 && column < size && row >= 0 && row < size
    if (!isSource) cells[count++] = cell
  }
  shuffle(cells)
  const xy = new Float32Array(2 * nodes)
  xy[0] = middle.column * pitch
  xy[1] = middle.row * pitch
  cells.forEach((cell, at) => {
    xy[2 * at + 2] = (cell % columns) * pitch
    xy[2 * at + 3] = Math.floor(cell / columns) * pitch
  })
  return { xy, pitch, side: sideOf(pitch), width: columns * pitch, height: rows * pitch, isWide }
}

/** Returns rows of squares of a fixed size, in the order of their numbers. */
export function rowLayout(count: number, { width, pitch }: RowOptions): Layout {
  const columns = Math.max(1, Math.floor(width / pitch))
  const xy = new Float32Array(2 * count)
  for (let at = 0; at < count; at++) {
    xy.set([(at % columns) * pitch, Math.floor(at / columns) * pitch], 2 * at)
  }
  return {
    xy,
    pitch,
    side: sideOf(pitch),
    width,
    height: Math.ceil(count / columns) * pitch,
    isWide: false,
  }
}

/** Returns columns by round, filled from the bottom in the order of `rounds`; −1 hides a node. */
export function columnLayout(rounds: readonly number[], columns: number, box: Box): Layout {
  const countByRound = new Array<number>(columns).fill(0)
  for (const round of rounds) if (round >= 0) countByRound[round] = (countByRound[round] ?? 0) + 1
  const most = Math.max(1, ...countByRound)
  const room = box.width / columns
  const across = acrossOf(most, room * COLUMN_SHARE, box.height)
  const pitch = Math.min((room * COLUMN_SHARE) / across, box.height / Math.ceil(most / across))
  const filled = new Array<number>(columns).fill(0)
  const xy = new Float32Array(2 * rounds.length)
  rounds.forEach((round, node) => {
    const at = filled[round] ?? 0
    filled[round] = at + 1
    // A round that does not fill a row is centred in its column.
    const wide = Math.min(across, countByRound[round] ?? 0)
    const left = round * room + (room - wide * pitch) / 2
    const x = round < 0 ? -2 * pitch : left + (at % across) * pitch
    xy.set([x, box.height - (Math.floor(at / across) + 1) * pitch], 2 * node)
  })
  return { xy, pitch, side: sideOf(pitch), ...box, isWide: false }
}

/** Returns positions between two arrangements of the same nodes in the same box. */
export function layoutBetween(from: Layout, to: Layout, part: number): Layout {
  const mix = (a: number, b: number): number => a + (b - a) * part
  return {
    ...to,
    xy: to.xy.map((there, at) => mix(from.xy[at] ?? there, there)),
    side: mix(from.side, to.side),
    pitch: mix(from.pitch, to.pitch),
  }
}

/** The part of its space that a column fills. */
const COLUMN_SHARE = 0.86

/** Returns how many squares to put side by side, so that they are as large as possible. */
function acrossOf(count: number, width: number, height: number): number {
  let best = 1
  let widest = 0
  for (let across = 1; across <= 60; across++) {
    const pitch = Math.min(width / across, height / Math.ceil(count / across))
    if (pitch > widest) {
      widest = pitch
      best = across
    }
  }
  return best
}

function gridOf(cells: number, { width, height }: Box): { columns: number; rows: number } {
  let best = { columns: cells, rows: 1 }
  let widest = 0
  const guess = Math.sqrt((cells * width) / height)
  for (let columns = Math.max(1, Math.floor(guess * 0.8)); columns <= guess * 1.25 + 1; columns++) {
    const rows = Math.ceil(cells / columns)
    const pitch = Math.min(width / columns, height / rows)
    // Prefer slightly smaller squares to a gap in the last row.
    const worth = pitch * (1 - (columns * rows - cells) / cells)
    if (worth > widest) {
      widest = worth
      best = { columns, rows }
    }
  }
  return best
}

function sideOf(pitch: number): number {
  return pitch >= 6 ? pitch - Math.max(1, pitch * 0.14) : pitch * 0.86
}

function shuffle(list: Int32Array): void {
  const draws = new Draws(11)
  for (let at = list.length - 1; at > 0; at--) {
    const other = draws.below(at + 1)
    const one = list[other] as number
    list[other] = list[at] as number
    list[at] = one
  }
}
