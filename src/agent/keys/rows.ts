// The commands for the cluster's encryption keys, as rows of the catalog.

import type { CommandRow, FlagRow } from '../command.ts'

const TIMEOUT = 'time limit for the answers of members, such as 5s or 1m'
const force: FlagRow = { flags: '--force', help: 'do it even if it can cut members off' }
const takes = ['output', 'agent'] as const

/** `keys`, and its subcommands after it. */
export const keysRows: readonly CommandRow[] = [
  {
    name: 'keys',
    summary: 'show or change the encryption keys of all members',
    examples: ['hearsay keys', 'hearsay keygen > new.key; hearsay keys rotate new.key'],
    flags: [],
    takes,
    timeout: TIMEOUT,
    load: async () => (await import('../commands/keys.ts')).keys,
  },
  {
    name: 'keys list',
    summary: 'the same as hearsay keys',
    examples: ['hearsay keys list', 'hearsay keys list -o json'],
    flags: [],
    takes,
    timeout: TIMEOUT,
    load: async () => (await import('../commands/keys.ts')).keys,
  },
  {
    name: 'keys rotate',
    args: '<file>',
    summary:
      'replace all keys by the key in a file: install it, use it, remove the others; - reads standard input',
    examples: [
      'hearsay keygen > new.key; hearsay keys rotate new.key',
      'cat new.key | hearsay keys rotate - --timeout 5m',
    ],
    flags: [],
    takes,
    timeout: 'time limit until all alive members can do it; 1m by default',
    load: async () => (await import('../commands/keys-rotate.ts')).keysRotate,
  },
  {
    name: 'keys install',
    args: '<file>',
    summary: 'install the key in a file at all members, for decryption; - reads standard input',
    examples: ['hearsay keys install new.key', 'cat new.key | hearsay keys install -'],
    flags: [],
    takes,
    timeout: TIMEOUT,
    load: async () => (await import('../commands/keys-change.ts')).keysInstall,
  },
  {
    name: 'keys use',
    args: '<key>',
    summary: 'make all members encrypt with an installed key, given by its id or a file',
    examples: ['hearsay keys use 3f9a0c5be2d17744', 'hearsay keys use new.key'],
    flags: [force],
    takes,
    timeout: TIMEOUT,
    load: async () => (await import('../commands/keys-change.ts')).keysUse,
  },
  {
    name: 'keys remove',
    args: '<key>',
    summary: 'remove an unused key, given by its id or a file, from all members',
    examples: ['hearsay keys remove 81c6e0f2a95b3d10', 'hearsay keys remove old.key'],
    flags: [force],
    takes,
    timeout: TIMEOUT,
    load: async () => (await import('../commands/keys-change.ts')).keysRemove,
  },
]
