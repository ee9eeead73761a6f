// The commands for stored state, as rows of the catalog. They work on files, and need no running member.

import type { CommandRow } from '../command.ts'

/** `data`, and its subcommands after it. */
export const dataRows: readonly CommandRow[] = [
  {
    name: 'data',
    summary: 'list, back up, salvage or reset the stored state of the project in this folder',
    examples: ['hearsay data', 'hearsay data -o json'],
    flags: [],
    takes: ['output'],
    load: async () => (await import('../commands/data.ts')).data,
  },
  {
    name: 'data backup',
    args: '<file>',
    summary: 'write the stored state to a file, also while its member runs',
    examples: [
      'hearsay data backup shop.backup',
      'hearsay data backup shop.backup --data-dir /data/hearsay',
    ],
    flags: [
      {
        flags: '--data-dir <folder>',
        help: 'the data folder of a member; HEARSAY_DATA_DIR by default, or else the latest one of this project',
      },
    ],
    takes: ['output'],
    load: async () => (await import('../commands/data.ts')).dataBackup,
  },
  {
    name: 'data salvage',
    args: '<folder>',
    summary:
      'replace a damaged state file by what can be read of it, and keep the original beside it',
    examples: [
      'hearsay data salvage /data/hearsay',
      'hearsay data salvage /data/hearsay --name store-0 --label shop',
    ],
    flags: [
      { flags: '--name <name>', help: 'the name of its member, if the header is damaged' },
      { flags: '--label <label>', help: 'the label of its cluster, if the header is damaged' },
    ],
    takes: ['output'],
    load: async () => (await import('../commands/data.ts')).dataSalvage,
  },
  {
    name: 'data reset',
    summary:
      'delete the default data folders of the project in this folder: its values, finished jobs and histories',
    examples: ['hearsay data reset', 'hearsay data reset --yes'],
    flags: [],
    takes: ['output', 'confirm'],
    load: async () => (await import('../commands/data.ts')).dataReset,
  },
]
