// A receiver for OTLP over HTTP on loopback, and the spans that it has received as trees.

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

interface Span {
  readonly name: string
  readonly traceId: string
  readonly spanId: string
  readonly parentSpanId?: string
  readonly attributes: readonly { key: string; value: { stringValue?: string } }[]
}

interface Export {
  readonly resourceSpans: readonly { scopeSpans: readonly { spans: readonly Span[] }[] }[]
}

export class Receiver implements Disposable {
  readonly spans: Span[] = []
  readonly #server = createServer(async (request, response) => {
    const { resourceSpans }: Export = JSON.parse(await text(request).catch(() => NO_SPANS))
    const scopes = resourceSpans.flatMap(({ scopeSpans }) => scopeSpans)
    this.spans.push(...scopes.flatMap(({ spans }) => spans))
    response.setHeader('content-type', 'application/json').end('{}')
  })

  /** Resolves with the variables that make the SDK export to this receiver, and nowhere else. */
  async listen(): Promise<Readonly<Record<string, string>>> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    const { port } = this.#server.address() as AddressInfo
    return {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
      OTEL_METRICS_EXPORTER: 'none',
      OTEL_LOGS_EXPORTER: 'none',
      OTEL_NODE_RESOURCE_DETECTORS: 'none',
      OTEL_BSP_SCHEDULE_DELAY: '100',
    }
  }

  /** The lines of the tree below the first span of this name. A span of hearsay has its member behind it. */
  tree(name: string): readonly string[] {
    const top = this.spans.find((span) => span.name === name)
    return top === undefined ? [] : this.#linesOf(top)
  }

  #linesOf(span: Span): readonly string[] {
    const member = span.attributes.find(({ key }) => key === 'hearsay.member')?.value.stringValue
    // The SDK takes each start from a clock in whole milliseconds, so the order of siblings would vary.
    const children = this.spans
      .filter((one) => one.traceId === span.traceId && one.parentSpanId === span.spanId)
      .map((child) => this.#linesOf(child))
      .sort((one, other) => String(one).localeCompare(String(other)))
    const below = children.flat().map((line) => `  ${line}`)
    return [member === undefined ? span.name : `${span.name} [${member}]`, ...below]
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections()
  }
}

/** Stands for the export of a process that was killed meanwhile. */
const NO_SPANS = '{"resourceSpans":[]}'
