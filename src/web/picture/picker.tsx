// Selects a square of a picture by pointer or keyboard, and names the one below the pointer. The
// whole picture is one tab stop: arrows move between the squares, Enter selects, Escape ends. A tap
// selects the nearest square.

import { useSignal } from '@preact/signals'
import type { Layout } from './layout.ts'

export interface PickerProps {
  readonly layout: Layout
  readonly selected?: number | undefined
  readonly nameOf: (node: number) => string
  readonly onSelect: (node: number | undefined) => void
}

const STEPS = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
} as const

export function Picker({ layout, selected, nameOf, onSelect }: PickerProps) {
  const at = useSignal(0)
  const isPointed = useSignal(false)
  const marked = selected ?? Math.min(at.value, layout.xy.length / 2 - 1)
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape' && selected !== undefined) return onSelect(undefined)
    if (event.key === 'Escape') return (event.currentTarget as HTMLElement).blur()
    const step = Object.entries(STEPS).find(([key]) => key === event.key)?.[1]
    if (step === undefined) return
    event.preventDefault()
    const [x, y] = middleOf(layout, marked)
    // Aims at the middle of the first cell beyond the edge of the marked square.
    const reach = halfOf(layout, marked) + layout.pitch / 2
    at.value = nearest(layout, x + step[0] * reach, y + step[1] * reach)
    if (selected !== undefined) onSelect(at.value)
  }
  const onPointerMove = ({ offsetX, offsetY }: PointerEvent): void => {
    at.value = nearest(layout, offsetX, offsetY)
    isPointed.value = true
  }
  const onClick = (event: MouseEvent): void => {
    // A click without a position comes from Enter or Space, on the square that the arrows marked.
    if (event.detail === 0) return onSelect(marked)
    at.value = nearest(layout, event.offsetX, event.offsetY)
    onSelect(at.value)
  }
  const state = selected !== undefined ? 'chosen' : isPointed.value ? 'pointed' : ''
  return (
    <>
      <button
        type="button"
        class="picker"
        aria-label={`Arrows move, Enter opens. Now at ${nameOf(marked)}`}
        onKeyDown={onKeyDown}
        onClick={onClick}
        onPointerMove={onPointerMove}
        onPointerLeave={() => {
          isPointed.value = false
        }}
      />
      <Mark layout={layout} node={marked} state={state} name={nameOf(marked)} />
    </>
  )
}

interface MarkProps {
  readonly layout: Layout
  readonly node: number
  readonly state: string
  readonly name: string
}

/** A frame around one square, with its name on the side that has more room. */
function Mark({ layout, node, state, name }: MarkProps) {
  const [x, y] = middleOf(layout, node)
  const size = Math.max(12, 2 * halfOf(layout, node) + 6)
  const side = x > layout.width / 2 ? 'to-left' : 'to-right'
  return (
    <span
      class={`mark ${state}`}
      style={{
        left: `${x - size / 2}px`,
        top: `${y - size / 2}px`,
        width: `${size}px`,
        height: `${size}px`,
      }}
    >
      <span class={side} aria-hidden="true">
        {name}
      </span>
    </span>
  )
}

/** Half the side of a node's place; the source can take three by three cells. */
function halfOf({ pitch, isWide }: Layout, node: number): number {
  return node === 0 && isWide ? 1.5 * pitch : pitch / 2
}

function middleOf(layout: Layout, node: number): readonly [number, number] {
  const half = halfOf(layout, node)
  return [(layout.xy[2 * node] ?? 0) + half, (layout.xy[2 * node + 1] ?? 0) + half]
}

/** Returns the node whose place contains the point, or else has the nearest edge. */
function nearest(layout: Layout, x: number, y: number): number {
  let best = 0
  let least = Number.POSITIVE_INFINITY
  for (let node = 0; node < layout.xy.length / 2; node++) {
    const [nodeX, nodeY] = middleOf(layout, node)
    const half = halfOf(layout, node)
    const distance =
      Math.max(0, Math.abs(nodeX - x) - half) ** 2 + Math.max(0, Math.abs(nodeY - y) - half) ** 2
    if (distance < least) {
      least = distance
      best = node
    }
  }
  return best
}
