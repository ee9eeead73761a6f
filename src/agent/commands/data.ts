// `hearsay data` and its subcommands: list, back up, salvage and reset stored state.

import { HearsayError } from '../../core/index.ts'
import { backUp, salvageFolder } from '../../node/backup.ts'
import { foldersOfProject } from '../../node/default-folder.ts'
import { type ProcessFolder, removeFolder } from '../../node/process-folder.ts'
import { packageAround } from '../../node/project.ts'
import { type CommandContext, type RunCommand, textFlag } from '../command.ts'
import { CommandError, exits, reasonOf } from '../contract.ts'
import { stateFileText } from '../lifecycle/state-file.ts'
import { plural, visible } from '../terminal/text.ts'

const projectPath = () => packageAround(process.cwd()).path
const noState = () => `the project in ${visible(projectPath(), 1000)} has no data folder`

export const data: RunCommand = async ({ print }) => {
  const folders = await foldersOfProject(projectPath())
  const rows = folders.map(({ folder, project, writtenMs, isInUse }) => ({
    folder,
    label: project.label,
    writtenMs: Math.floor(writtenMs),
    isInUse,
  }))
  const cells = rows.map(({ folder, label, writtenMs, isInUse }) => [
    visible(label),
    new Date(writtenMs).toISOString(),
    isInUse ? 'yes' : 'no',
    visible(folder, 1000),
  ])
  const text = () =>
    rows.length === 0
      ? print.talk(noState())
      : print.table({ columns: ['LABEL', 'WRITTEN', 'IN USE', 'FOLDER'], rows: cells })
  print.answer({
    kind: 'DataFolders',
    body: { folders: rows },
    names: rows.map(({ folder }) => folder),
    text,
  })
  return exits.done
}

export const dataBackup: RunCommand = async (context) => {
  const {
    arguments: [path = ''],
    flags,
    io,
  } = context
  const folder =
    textFlag(flags, 'dataDir') ??
    io.env.HEARSAY_DATA_DIR ??
    latestOf(await foldersOfProject(projectPath()))
  return await printFile(context, backUp(folder, path, io.nowMs()))
}

function latestOf(folders: readonly ProcessFolder[]): string {
  const [latest] = folders
  if (latest === undefined)
    throw new CommandError(
      exits.failed,
      noState(),
      'give --data-dir; a store is backed up with its database',
    )
  if (folders.some(({ project }) => project.label !== latest.project.label))
    throw new CommandError(
      exits.usage,
      'this project has several labels',
      'give --data-dir one of the folders that hearsay data lists',
    )
  return latest.folder
}

export const dataSalvage: RunCommand = async (context) => {
  const {
    arguments: [folder = ''],
    flags,
    io,
  } = context
  const [name, label = ''] = [textFlag(flags, 'name'), textFlag(flags, 'label')]
  const salvaged = salvageFolder(
    folder,
    name === undefined ? undefined : { name, label },
    io.nowMs(),
  )
  return await printFile(context, salvaged)
}

async function printFile({ print }: CommandContext, work: ReturnType<typeof salvageFolder>) {
  const { remark, ...file } = await work.catch((error: unknown) => {
    const text = error instanceof HearsayError ? error.message : reasonOf(error)
    throw new CommandError(exits.failed, visible(text, 2000), undefined, error)
  })
  const text = () =>
    print.line(stateFileText(file) + (remark === undefined ? '' : `; ${visible(remark, 1000)}`))
  print.answer({ kind: 'StateFile', body: { ...file }, names: [file.path], text })
  return exits.done
}

export const dataReset: RunCommand = async ({ confirm, print }) => {
  const folders = await foldersOfProject(projectPath())
  const running = folders.filter(({ isInUse }) => isInUse).length
  if (running > 0) {
    const text = `the state is in use by ${plural(running, 'node')}, which would store it again`
    throw new CommandError(exits.failed, text, 'stop all processes of this project first')
  }
  const question = `Delete the shared values, finished jobs and histories of ${visible(projectPath(), 1000)}?`
  if (folders.length > 0 && !(await confirm(question))) {
    print.talk('cancelled; nothing was changed')
    return exits.failed
  }
  const names = folders.map(({ folder }) => folder)
  for (const folder of names) await removeFolder(folder)
  const text = () =>
    print.line(names.length === 0 ? noState() : `deleted ${plural(names.length, 'data folder')}`)
  print.answer({ kind: 'DataReset', body: { folders: names }, names, text })
  return exits.done
}
