// Which members hold an old version of a shared key. The writer knows it from acknowledgements; any
// agent can ask all members, which the page does only on request.

import { useSignal } from '@preact/signals'
import { get } from '../dashboard/api.ts'
import { nowMs } from '../dashboard/cluster.ts'
import { namesText } from '../dashboard/member-names.tsx'
import { type ComparisonJson, pathOf } from './api.ts'

export interface HoldersProps {
  /** The name, type and key of the value. */
  readonly query: Readonly<Record<string, string>>
  /** Changes with each write, deletion and expiry. A comparison holds only for the version that it was asked about. */
  readonly version: string
  /** Members that have not acknowledged the value; undefined unless the agent wrote it. */
  readonly behind: readonly string[] | undefined
}

export function Holders({ query, version, behind }: HoldersProps) {
  const last = useSignal({ version, lines: [] as readonly string[] })
  const lines = last.value.version === version ? last.value.lines : []
  const isAsking = useSignal(false)
  const ask = async (): Promise<void> => {
    isAsking.value = true
    try {
      const report = await get<ComparisonJson>(pathOf(['compare'], query))
      const time = new Date(nowMs.value).toLocaleTimeString()
      last.value = { version, lines: [...linesOf(report), `Asked at ${time}.`] }
    } catch (error) {
      const reason = error instanceof Error ? error.message : error
      last.value = { version, lines: [`Not compared: ${reason}.`] }
    }
    isAsking.value = false
  }
  return (
    <>
      {behind !== undefined && <p>{acknowledgedText(behind)}</p>}
      <p class="filters">
        <button type="button" disabled={isAsking.value} onClick={ask}>
          Compare with all members
        </button>
      </p>
      <div role="status">
        {lines.map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
    </>
  )
}

function acknowledgedText(behind: readonly string[]): string {
  if (behind.length === 0) return 'All members have this value.'
  return `Members that may have an older value or none: ${namesText(behind)}.`
}

function linesOf({
  seenBy,
  exists,
  same,
  behind,
  ahead,
  unknown,
}: ComparisonJson): readonly string[] {
  const all = (reason: string) => unknown.flatMap((one) => (one.reason === reason ? one.name : []))
  const groups = [
    ['An older version', behind],
    [`Writes that ${seenBy} lacks`, ahead],
    ['No answer', all('silent')],
    ['Failed', all('absent')],
  ] as const
  const others = groups.filter(([, names]) => names.length > 0)
  const allAgree = exists ? 'All members have the same version' : 'No member has a value'
  const someAgree = exists ? 'The same version' : 'No value'
  const agreeing = [others.length === 0 ? allAgree : someAgree, [seenBy, ...same]] as const
  return [agreeing, ...others].map(([what, names]) => `${what}: ${namesText(names)}.`)
}
