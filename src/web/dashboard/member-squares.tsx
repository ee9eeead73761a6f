// Shows many members as squares on one canvas. The pointer or the arrow keys name a square; a click
// or Enter opens its case.

import { useSignal } from '@preact/signals'
import { useEffect, useMemo, useRef } from 'preact/hooks'
import { type Layout, rowLayout } from '../picture/layout.ts'
import { Picker } from '../picture/picker.tsx'
import {
  coloursOf,
  drawCrossed,
  onSchemeChange,
  resize,
  type Square,
  SquareCanvas,
  type Squares,
} from '../picture/square-canvas.ts'
import type { MemberJson } from './api.ts'
import { caseLink } from './links.ts'

const PITCH = 14
const STATES = ['alive', 'suspect', 'failed', 'left'] as const

interface Painter {
  readonly canvas: SquareCanvas
  readonly colour: (name: string) => string
}

export function MemberSquares({ members }: { readonly members: readonly MemberJson[] }) {
  const root = useRef<HTMLDivElement>(null)
  const canvas = useRef<HTMLCanvasElement>(null)
  const painter = useRef<Painter>(undefined)
  const width = useSignal(0)
  const schemes = useSignal(0)
  const { length } = members
  const layout = useMemo(
    () => rowLayout(length, { width: width.value, pitch: PITCH }),
    [length, width.value],
  )
  useEffect(() => {
    const observer = new ResizeObserver(() => {
      width.value = root.current?.clientWidth ?? 0
    })
    if (root.current !== null) observer.observe(root.current)
    const stopRecolouring = onSchemeChange(() => schemes.value++)
    return () => {
      observer.disconnect()
      stopRecolouring()
    }
  }, [width, schemes])
  useEffect(() => {
    const element = canvas.current
    if (element === null) return
    resize(element, layout)
    painter.current = { canvas: new SquareCanvas(element), colour: coloursOf(element) }
  }, [layout, schemes.value])
  useEffect(() => {
    if (painter.current !== undefined) draw(painter.current, layout, members)
  }, [members, layout, schemes.value])
  const alive = members.filter(({ status }) => status === 'alive').length
  return (
    <div class="picture squares" ref={root}>
      <canvas
        ref={canvas}
        role="img"
        aria-label={`${alive} of ${length} members are alive`}
        style={{ width: `${layout.width}px`, height: `${layout.height}px` }}
      />
      {width.value > 0 && (
        <Picker
          layout={layout}
          nameOf={(at) => `${members[at]?.name}: ${members[at]?.status}`}
          onSelect={(at) => {
            const member = at === undefined ? undefined : members[at]
            if (member !== undefined) location.hash = caseLink(member.name)
          }}
        />
      )}
    </div>
  )
}

function draw(
  { canvas, colour }: Painter,
  { xy, side }: Layout,
  members: readonly MemberJson[],
): void {
  const squares: Squares = {
    count: members.length,
    stateOf: (at) => STATES.indexOf(members[at]?.status ?? 'left'),
    squareOf: (at) => [xy[2 * at] ?? 0, xy[2 * at + 1] ?? 0, side],
    paint: (context, square, state) => paint(context, square, STATES[state] ?? 'left', colour),
  }
  canvas.draw(squares)
}

/** A suspect has a hole and a failed member a cross, so that colour is not the only sign. */
function paint(
  context: CanvasRenderingContext2D,
  square: Square,
  status: MemberJson['status'],
  colour: (name: string) => string,
): void {
  if (status === 'failed') return drawCrossed(context, square, colour('bad'))
  const [x, y, side] = square
  context.fillStyle = colour({ alive: 'knows', suspect: 'suspect', left: 'uninformed' }[status])
  context.fillRect(x, y, side, side)
  if (status === 'suspect') context.clearRect(x + side / 3, y + side / 3, side / 3, side / 3)
}
