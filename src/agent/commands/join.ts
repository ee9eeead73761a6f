// `hearsay join ADDR…`: joins members, and names the reason for each address that failed.

import { inRanges } from '../../host/members/join-failures.ts'
import type { CommandContext, RunCommand } from '../command.ts'
import { CommandError, type Exit, exits, WAIT_MS_MAX } from '../contract.ts'
import type { JoinedJson } from '../http/shapes.ts'
import { ANSWER_MS } from '../member-wait.ts'
import { visible, visibleList } from '../terminal/text.ts'

/** Joins; exit 4 if only some members were reached, 7 if they belong to another cluster. */
export const join: RunCommand = async (context) => {
  const { print, flags, arguments: addresses } = context
  if (flags.dryRun === true) {
    print.answer({
      kind: 'DryRun',
      body: { addresses },
      names: addresses,
      text: () => print.line(`would join ${visibleList(addresses)}`),
    })
    return exits.done
  }
  const { timeoutMs } = context
  const result = await context.agent().ask('join', {
    body: { addresses: [...addresses], timeoutMs: Math.min(WAIT_MS_MAX, timeoutMs) },
    timeoutMs: timeoutMs + ANSWER_MS,
  })
  return report(result, context)
}

function report(result: JoinedJson, { print }: CommandContext): Exit {
  print.answer({
    kind: result.kind,
    body: result,
    names: result.reached,
    text: () => {
      if (result.reached.length > 0) {
        print.line(`joined ${visibleList(result.reached)}`)
      }
    },
  })
  const serious = result.failures.filter((one) => one.reason !== 'self')
  const lines = inRanges(serious).map(failureLine)
  if (result.reached.length > 0) {
    for (const line of lines) print.talk(`${print.paintTalk('yellow', 'warning:')} ${line}`)
    return serious.length === 0 ? exits.done : exits.partly
  }
  const isMistyped = serious.some((one) => one.reason === 'syntax')
  const isRefused = serious.some((one) => REFUSALS.has(one.reason))
  if (lines.length === 0)
    throw new CommandError(exits.failed, 'the address belongs to this member itself')
  const exit = isMistyped ? exits.usage : isRefused ? exits.refused : exits.failed
  throw new CommandError(exit, lines.join('\n       '), hintFor(result))
}

function failureLine({ seed, address, detail }: JoinedJson['failures'][number]): string {
  const where = address === '' ? seed : address
  const from = address !== '' && !address.startsWith(seed) ? ` (${seed})` : ''
  return visible(`${where}${from}: ${detail}`, 500)
}

const REFUSALS: ReadonlySet<string> = new Set(['silent', 'key', 'label'])

const HINTS = new Map([
  ['syntax', 'for example: hearsay join 10.0.0.4'],
  [
    'silent',
    'compare --label and the key on both sides; the log of the other member says which one differs',
  ],
  [
    'key',
    'use the same --keyring-file on both sides, or none; hearsay info shows that of this agent',
  ],
  ['label', 'start this agent with the label of that cluster'],
  ['garbage', 'another protocol answers at that port: use the gossip port, not the HTTP port'],
  ['refused', 'check that the other agent runs, and that this is its gossip port'],
  ['unreachable', 'there is no route: check the address and the firewall, for TCP and UDP'],
  ['timeout', 'check that the host is up and that no firewall drops the packets'],
  ['version', 'no protocol version is supported by both; compare hearsay version on both sides'],
])

function hintFor({ failures }: JoinedJson): string | undefined {
  // Their details name the next step.
  if (failures.every((one) => one.reason === 'name')) return undefined
  const known = failures.find((one) => HINTS.has(one.reason))
  return HINTS.get(known?.reason ?? '') ?? 'hearsay doctor looks for the cause'
}
