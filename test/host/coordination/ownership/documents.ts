// A cluster whose members answer `edit` for their keys, and note each run of that handler.

import type { KeyOwnership, Node } from '../../../../src/index.ts'
import { simCluster } from '../../../../src/testing/index.ts'

export const KEYS = Array.from({ length: 200 }, (_, at) => `doc ${at}`)

export interface Edit {
  readonly key: string
  readonly id?: number
  /** How long the handler takes. */
  readonly ms?: number
  /** The handler awaits this edit last. */
  readonly inner?: Edit
}

export interface Run extends Edit {
  readonly by: string
  readonly from: string
  readonly ownership: KeyOwnership
  readonly startMs: number
  endMs: number
}

export async function documents(
  options: Partial<Parameters<typeof simCluster>[0]> & { readonly inTurn?: boolean } = {},
) {
  const { inTurn, ...plan } = options
  const cluster = await simCluster({ nodes: 3, seed: 1, options: { logger: false }, ...plan })
  const runs: Run[] = []
  const edit = (node: Node, value: Edit, timeoutMs?: number) =>
    node.request<Edit>({ key: value.key }, 'edit', value, { timeoutMs })
  const serve = (node: Node) =>
    node.onRequest<Edit, string>(
      'edit',
      async ({ from, value, ownership }) => {
        const times = { startMs: cluster.nowMs, endMs: Number.POSITIVE_INFINITY }
        const run = { ...value, ...times, by: node.name, from, ownership } as Run
        runs.push(run)
        if (value.ms) await new Promise<void>((resolve) => cluster.after(value.ms ?? 0, resolve))
        if (value.inner) await edit(node, value.inner)
        run.endMs = cluster.nowMs
        return 'saved'
      },
      { inTurn },
    )
  const stops = new Map(cluster.nodes.map((node) => [node.name, serve(node)]))
  await cluster.run(3000)
  /** A key for which these members rank first, in this order. */
  const keyOf = (...names: string[]) =>
    KEYS.find((key) => `${cluster.nodes[0]?.owners(key, names.length)}` === `${names}`) ?? ''
  /** The runs that began while another member was at work on their key. */
  const overlaps = () =>
    runs.filter((run, at) =>
      runs.some(
        ({ key, by, endMs }, before) =>
          before < at && key === run.key && by !== run.by && endMs > run.startMs,
      ),
    )
  return Object.assign(cluster, { runs, edit, serve, stops, keyOf, overlaps })
}
