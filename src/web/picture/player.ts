// The clock of a page: how many steps of a run are over, and which part of the next one. Pictures
// are drawn once a frame; texts change only with whole steps.

import { type ReadonlySignal, signal } from '@preact/signals'
import type { Moment } from './node-picture.ts'

export interface PlayerOptions {
  /** Returns the last step of the run. */
  readonly last: () => number
  /** Returns how long a step takes, in ms. */
  readonly stepMs: () => number
}

export class Player {
  readonly #options: PlayerOptions
  readonly #steps = signal(0)
  readonly #isPlaying = signal(false)
  readonly #drawings = new Set<(moment: Moment) => void>()
  #part = 0
  #frameMs: number | undefined
  #frame: number | undefined

  constructor(options: PlayerOptions) {
    this.#options = options
  }

  get steps(): ReadonlySignal<number> {
    return this.#steps
  }

  get isPlaying(): ReadonlySignal<boolean> {
    return this.#isPlaying
  }

  get moment(): Moment {
    return { steps: this.#steps.peek(), part: this.#part }
  }

  /** Calls `draw` for each new frame, until the returned function is called. */
  onFrame(draw: (moment: Moment) => void): () => void {
    this.#drawings.add(draw)
    draw(this.moment)
    return () => this.#drawings.delete(draw)
  }

  play(): void {
    if (this.#isPlaying.peek() || this.#steps.peek() >= this.#options.last()) return
    this.#isPlaying.value = true
    this.#frameMs = undefined
    this.#frame = requestAnimationFrame(this.#tick)
  }

  /** Plays the run from its start, or shows its end if the reader prefers reduced motion. */
  restart(): void {
    this.pause()
    this.show(wantsStillness() ? this.#options.last() : 0)
    this.play()
  }

  pause(): void {
    this.#isPlaying.value = false
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame)
  }

  /** Shows the end of a step, without moving messages. */
  show(step: number): void {
    this.#part = 0
    this.#steps.value = Math.min(Math.max(0, Math.round(step)), this.#options.last())
    this.#draw()
  }

  /** Draws the same moment again, after the size of the picture or the run has changed. */
  refresh(): void {
    if (this.#steps.peek() > this.#options.last()) this.show(this.#options.last())
    else this.#draw()
  }

  readonly #tick = (nowMs: number): void => {
    if (!this.#isPlaying.peek()) return
    // After the tab was hidden, the run continues where it stopped.
    const passed = Math.min(100, nowMs - (this.#frameMs ?? nowMs))
    this.#frameMs = nowMs
    this.#part += passed / this.#options.stepMs()
    if (this.#part >= 1) {
      this.#part -= 1
      this.#steps.value += 1
    }
    if (this.#steps.peek() >= this.#options.last()) {
      this.#part = 0
      this.#isPlaying.value = false
    } else this.#frame = requestAnimationFrame(this.#tick)
    this.#draw()
  }

  #draw(): void {
    const { moment } = this
    for (const draw of this.#drawings) draw(moment)
  }
}

/** True if the reader prefers reduced motion: then nothing starts or moves by itself. */
export function wantsStillness(): boolean {
  return matchMedia('(prefers-reduced-motion: reduce)').matches
}
