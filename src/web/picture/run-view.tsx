// Shows one run as squares and follows a player; every page uses this component. If the positions
// of the nodes change, the squares move there.

import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import type { TracedRun } from '../../sim/lab/traced/traced-run.ts'
import { type Box, gridLayout, type Layout, layoutBetween } from './layout.ts'
import { type Moment, NodePicture, type PictureStyle } from './node-picture.ts'
import { Picker } from './picker.tsx'
import { type Player, wantsStillness } from './player.ts'
import { onSchemeChange } from './square-canvas.ts'

export interface RunViewProps {
  readonly run: TracedRun
  readonly player: Player
  /** Describes the picture for people who cannot see it. */
  readonly label: string
  /** Height over width. */
  readonly shape?: number | undefined
  /** Returns the positions of the nodes; a grid by default. */
  readonly layout?: ((run: TracedRun, box: Box) => Layout) | undefined
  readonly style?: ((run: TracedRun, steps: number) => Partial<PictureStyle>) | undefined
}

const SHAPE = 0.575
const TRAVEL_MS = 1100
/** A picture is painted when it is this close to the window. */
const NEAR = '200px'

export interface SelectionProps {
  readonly selected?: number | undefined
  /** Called when the reader selects a node; without it, nodes cannot be selected. */
  readonly onSelect?: (node: number | undefined) => void
}

export function RunView(props: RunViewProps & SelectionProps) {
  const root = useRef<HTMLDivElement>(null)
  const picture = useRef<NodePicture>(undefined)
  const latest = useRef(props)
  latest.current = props
  const shown = useRef<{ layout: Layout; by: unknown }>(undefined)
  const each = useSignal(1)
  const placed = useSignal<Layout | undefined>(undefined)
  const { run, player, shape = SHAPE, layout = inGrid, selected, onSelect } = props

  useEffect(() => {
    if (root.current === null) return
    const own = new NodePicture(root.current)
    picture.current = own
    return keepDrawn(root.current, own, player, (moment) => {
      const { run: present, style } = latest.current
      const wanted = style?.(present, moment.steps)
      each.value = own.draw(present, moment, { isGrowing: false, ...wanted })
    })
  }, [player, each])

  useEffect(() => {
    const element = root.current
    if (element === null) return
    let stopTravel = (): void => {}
    let widthBefore = 0
    const show = (next: Layout): void => {
      shown.current = { layout: next, by: layout }
      placed.value = next
      picture.current?.place(next)
      player.refresh()
    }
    const place = (): void => {
      const width = element.clientWidth
      if (width === widthBefore) return
      widthBefore = width
      stopTravel()
      const next = layout(run, { width, height: Math.round(width * shape) })
      const before = shown.current
      const isMove = before !== undefined && before.by !== layout && !wantsStillness()
      if (isMove && before.layout.xy.length === next.xy.length) {
        stopTravel = travel((part) => show(layoutBetween(before.layout, next, part)))
      } else show(next)
    }
    // The observer also calls `place` at once.
    const observer = new ResizeObserver(place)
    observer.observe(element)
    return () => {
      stopTravel()
      observer.disconnect()
    }
  }, [run, shape, layout, player, placed])

  return (
    <div class="picture" ref={root}>
      <canvas role="img" aria-label={props.label} />
      <canvas class="messages" />
      {onSelect !== undefined && placed.value !== undefined && (
        <Picker
          layout={placed.value}
          selected={selected}
          nameOf={(node) => (node === 0 ? 'the source' : `node ${node}`)}
          onSelect={onSelect}
        />
      )}
      {each.value > 1 && <span class="sampled">1 in {each} messages shown</span>}
    </div>
  )
}

/** Draws on each frame, and when visibility or colours change. Returns a function that stops it. */
function keepDrawn(
  element: Element,
  picture: NodePicture,
  player: Player,
  draw: (moment: Moment) => void,
): () => void {
  const stop = player.onFrame(draw)
  const observer = new IntersectionObserver(
    (entries) => {
      picture.isInView = entries.at(-1)?.isIntersecting === true
      draw(player.moment)
    },
    { rootMargin: NEAR },
  )
  observer.observe(element)
  const stopRecolouring = onSchemeChange(() => {
    picture.recolour()
    draw(player.moment)
  })
  return () => {
    stop()
    observer.disconnect()
    stopRecolouring()
  }
}

const inGrid = (run: TracedRun, box: Box): Layout => gridLayout(run.nodes, box)

/** Calls `show` once a frame with the finished part of the way; the returned function stops it. */
function travel(show: (part: number) => void): () => void {
  let beganMs: number | undefined
  let frame = requestAnimationFrame(function next(nowMs) {
    beganMs ??= nowMs
    const part = Math.min(1, (nowMs - beganMs) / TRAVEL_MS)
    show(1 - (1 - part) ** 3)
    if (part < 1) frame = requestAnimationFrame(next)
  })
  return () => cancelAnimationFrame(frame)
}
