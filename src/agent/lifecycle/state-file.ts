// Describes a state file for `--check-config`, and judges a backup for `--check-backup`.

import { HearsayError } from '../../core/index.ts'
import { damageText } from '../../host/state/storage/disk.ts'
import { type StateFile, summarizeBackup } from '../../node/data-folder.ts'
import { ownerText } from '../../node/state-file.ts'
import type { CommandContext } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import { type Settings, textOf } from '../settings/settings.ts'
import { plural, visible } from '../terminal/text.ts'

/** Says how many values a state file has, and how much of it is unreadable. */
export function stateFileText(file: StateFile): string {
  const [path, values] = [visible(file.path, 1000), plural(file.values, 'shared value')]
  if (file.isDamaged) return `${path} is damaged: ${damageText(file)}; the rest has ${values}`
  const whole = `${path} has ${values} of ${visible(ownerText(file.owner), 1000)}`
  if (file.lostBytes === 0) return whole
  return `${whole}, and an incomplete write of ${plural(file.lostBytes, 'byte')} at its end: a crash, a copy of a file in use or a cut leaves that`
}

/** Fails unless an agent with these settings would read the whole backup. */
export async function checkBackup(
  path: string,
  { byKey }: Settings,
  { print }: CommandContext,
): Promise<Exit> {
  const name = textOf(byKey, 'name')
  // A named agent without a label has the empty one, as at a start.
  const label = textOf(byKey, 'label') ?? (name === undefined ? undefined : '')
  const file = await summarizeBackup(path, { name, label }).catch((error: unknown) => {
    if (!(error instanceof HearsayError)) throw error
    const hint = error.reason === 'damaged' ? COPY_AGAIN : undefined
    throw new CommandError(exits.failed, visible(error.message, 2000), hint, error)
  })
  if (file.isDamaged) throw new CommandError(exits.failed, stateFileText(file), COPY_AGAIN)
  if (file.mayBeCut) {
    const text = `${visible(path, 1000)} is a copy of a file in use, which may have been cut short`
    throw new CommandError(exits.failed, text, 'take backups with: hearsay data backup FILE')
  }
  const text = () => print.line(stateFileText(file))
  print.answer({ kind: 'StateFile', body: { ...file }, names: [file.owner.name], text })
  return exits.done
}

const COPY_AGAIN =
  'use another backup, or copy it again as binary data: a terminal (-t), an editor, git and > in Windows PowerShell can change it'
