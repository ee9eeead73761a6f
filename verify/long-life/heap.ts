// Measures the heap of one virtual node, by the class and field that hold each object. So the check also
// covers tables that have no gauge. It walks a heap snapshot from the node up to the simulator.

import { json } from 'node:stream/consumers'
import { getHeapSnapshot } from 'node:v8'
import type { Node } from 'hearsay'

export type Heap = ReadonlyMap<string, number>

interface Snapshot {
  readonly snapshot: {
    readonly meta: {
      readonly node_fields: string[]
      readonly node_types: [string[]]
      readonly edge_types: [string[]]
    }
  }
  readonly nodes: number[]
  readonly edges: number[]
  readonly strings: string[]
}

/** The cost of a former member in docs/internals/memory.md. */
const FORMER_BYTES = 160
/** Hash tables double, and up to 16 feeds wait for a compaction. */
const SLACK_BYTES = 50_000
const OUTSIDE =
  /^(Virtual|SimCluster$|Network$|Agenda$|ClusterLog$|WaitingCalls$|global|system \/ NativeContext)/
const ENGINE = ['code', 'object shape', 'hidden', 'synthetic']
const CONTAINER =
  /^(Object|Array|Map|BoundedMap|WeakMap|Set|Promise|\w+Array|ArrayBuffer|system.*)$/

class HeapRoot {
  node: Node | undefined
}
const root = new HeapRoot()

export async function heapOf(node: Node): Promise<Heap> {
  root.node = node
  const graph = new Graph((await json(getHeapSnapshot())) as Snapshot)
  const bytesByHolder = new Map<string, number>()
  const holderByObject = new Map(graph.instancesOf(HeapRoot.name).map((at) => [at, 'node']))
  for (const [at, holder] of holderByObject) {
    const { type, name, bytes } = graph.object(at)
    if (ENGINE.includes(type) || OUTSIDE.test(name)) continue
    bytesByHolder.set(holder, (bytesByHolder.get(holder) ?? 0) + bytes)
    const isClass = type === 'object' && !CONTAINER.test(name)
    for (const [field, to] of graph.referencesOf(at)) {
      if (holderByObject.has(to)) continue
      const isVariable = !isClass && graph.object(to).name === 'WeakMap'
      holderByObject.set(to, isClass || isVariable ? `${name}.${field}` : holder)
    }
  }
  return bytesByHolder
}

const sizeOf = (heap: Heap) => [...heap.values()].reduce((sum, bytes) => sum + bytes, 0)

/**
 * Prints both sizes. Returns a problem if the heap has outgrown the first days by more than `former`
 * ended processes may cost. The largest of them counts, since one may end just after a compaction.
 */
export function heapGrowthOf(
  firstDays: readonly Heap[],
  last: Heap,
  former: number,
): readonly string[] {
  const first = firstDays.reduce((one, other) => (sizeOf(one) > sizeOf(other) ? one : other))
  const [before, after] = [sizeOf(first), sizeOf(last)]
  const grown = [...last].map(
    ([holder, bytes]) => [holder, bytes - (first.get(holder) ?? 0)] as const,
  )
  const most = grown
    .sort(([, one], [, other]) => other - one)
    .slice(0, 8)
    .map((row) => row.join(' +'))
  console.log(
    `heap of the oldest member: ${before} bytes, and ${after} after ${former} more processes; ${most.join(', ')}`,
  )
  const limit = before + SLACK_BYTES + former * FORMER_BYTES
  if (before < SLACK_BYTES)
    return ['the heap snapshot does not show the node; adapt heap.ts to this Node.js']
  return after > limit
    ? [`the heap grows from ${before} to ${after} bytes; the limit is ${limit}`]
    : []
}

/** A snapshot has a row of numbers for each object (type, name, id, size, edges), and three for each edge. */
class Graph {
  readonly #data: Snapshot
  readonly #width: number
  readonly #firstEdges = [0]

  constructor(data: Snapshot) {
    this.#data = data
    this.#width = data.snapshot.meta.node_fields.length
    for (let at = 4, sum = 0; at < data.nodes.length; at += this.#width) {
      sum += 3 * (data.nodes[at] ?? 0)
      this.#firstEdges.push(sum)
    }
  }

  object(at: number) {
    const { snapshot, nodes, strings } = this.#data
    const [type = 0, name = 0, , bytes = 0] = nodes.slice(at * this.#width, at * this.#width + 4)
    return { type: snapshot.meta.node_types[0][type] ?? '', name: strings[name] ?? '', bytes }
  }

  instancesOf(className: string): readonly number[] {
    return [...this.#firstEdges.keys()].filter((at) => {
      const { type, name } = this.object(at)
      return type === 'object' && name === className
    })
  }

  /** Without weak references, prototypes, and the values of weak maps. */
  *referencesOf(at: number): Generator<readonly [field: string, to: number]> {
    const { snapshot, edges, strings } = this.#data
    for (let edge = this.#firstEdges[at] ?? 0; edge < (this.#firstEdges[at + 1] ?? 0); edge += 3) {
      const [kind = 0, name = 0, to = 0] = edges.slice(edge, edge + 3)
      const type = snapshot.meta.edge_types[0][kind]
      const field = type === 'element' || type === 'hidden' ? '' : (strings[name] ?? '')
      if (type !== 'weak' && !/^(__proto__|prototype)$|WeakMap/.test(field))
        yield [field, to / this.#width]
    }
  }
}
