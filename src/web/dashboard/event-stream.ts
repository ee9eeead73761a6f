// The connection to the agent's event stream. It can be closed, as in a hidden tab, and opened again
// after the last event that it received, so that the page misses none.

/** Kinds of events after which the list of members has to be read again. */
const CHANGES = ['join', 'update', 'suspect', 'refuted', 'failed', 'leave', 'forget'] as const
/** So many past events are read first. */
const PAST = 200
/** The agent keeps no more. */
const PAST_MAX = 1000

export interface Rumor {
  readonly id: string
  readonly name: string
  readonly from: string
  readonly at: string
}

export interface EventStreamOptions {
  readonly onChange: () => void
  /** Called when the connection breaks, and at each failed attempt to open it again. */
  readonly onBreak: () => void
  readonly onRumor: (rumor: Rumor) => void
  /** Called if the agent no longer has some events since the last one received. */
  readonly onGap: () => void
}

export class EventStream {
  readonly #options: EventStreamOptions
  #source: EventSource | undefined
  #lastId = ''
  #past = PAST

  constructor(options: EventStreamOptions) {
    this.#options = options
  }

  /** True if the agent refused the stream: then the browser does not connect again by itself. */
  get isRefused(): boolean {
    return this.#source?.readyState === EventSource.CLOSED
  }

  open(): void {
    this.close()
    const from = this.#lastId === '' ? `last=${this.#past}` : `after=${this.#lastId}`
    const source = new EventSource(`v1/events?${from}`)
    const on = (kind: string, act: (data: string) => void): void =>
      source.addEventListener(kind, ({ data, lastEventId }) => {
        this.#lastId = lastEventId
        act(data)
      })
    for (const change of CHANGES) on(`member-${change}`, this.#options.onChange)
    on('user', (data) => this.#options.onRumor(JSON.parse(data) as Rumor))
    on('gap', this.#options.onGap)
    source.addEventListener('error', () => {
      if (!this.isRefused) this.#options.onBreak()
    })
    // If no event has come by the next time, then all that the agent has by then are new.
    source.addEventListener('open', () => {
      this.#past = PAST_MAX
    })
    this.#source = source
  }

  close(): void {
    this.#source?.close()
    this.#source = undefined
  }
}
