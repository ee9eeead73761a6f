// Names the members that would restart with an old key after a rotation, and what to update for them.

import type { CommandContext } from '../command.ts'
import type { MemberStorage } from '../http/key-routes.ts'
import { listed, visible } from '../terminal/text.ts'
import { waitOf } from './answers.ts'

const UNCONFIRMED = 'did not confirm that the key is stored; check the secret, variable or key file'
const BY_LISTENER = 'passed the key to keys.onChange; check that the application has stored it'
const OPTION = 'the secret or variable behind the option keyring'
const NEXT =
  'a process that starts with only the old key cannot join; if you have no copy of the new key, rotate again now, from a file'

export async function reportStorage(context: CommandContext, members: readonly string[]) {
  const { print } = context
  const storageByMember = await askAgent(context)
  const namesByAdvice = new Map<string, string[]>()
  for (const name of members) {
    const advice = adviceFor(storageByMember.get(name))
    if (advice !== undefined)
      namesByAdvice.set(advice, [...(namesByAdvice.get(advice) ?? []), visible(name)])
  }
  for (const [advice, names] of namesByAdvice)
    print.talk(`${print.paintTalk('yellow', 'warning:')} ${listed(names)} ${advice}`)
  if (namesByAdvice.size > 0) print.talk(NEXT)
}

function adviceFor(storage: MemberStorage | undefined): string | undefined {
  if (storage === undefined) return UNCONFIRMED
  if (storage.by === 'file') return undefined
  if (storage.by === 'listener') return BY_LISTENER
  const source = visible(storage.source ?? OPTION, 300)
  return `cannot store the key; update ${source} before the next start`
}

/** A failure must not fail the finished rotation. */
async function askAgent(context: CommandContext): Promise<Map<string, MemberStorage>> {
  const asking = context.agent().ask('keyStorage', waitOf({ ...context, hasTimeout: false }))
  const answer = await asking.catch(() => undefined)
  return new Map(answer?.members.map((one) => [one.name, one]))
}
