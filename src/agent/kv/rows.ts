// The commands of replicated state, as rows of the catalog: `kv` and its subcommands.

import { sharedKinds } from '../choices.ts'
import type { CommandRow, FlagRow } from '../command.ts'
import { listed } from '../terminal/text.ts'

const map: FlagRow = { flags: '--map <name>', help: 'shared map to use; kv by default' }
const own: FlagRow = {
  flags: '--own',
  help: 'use the own keys of the agent instead of a shared map',
}
const node: FlagRow = {
  flags: '--node <name>',
  help: 'use the own keys of this member instead of a shared map',
  aka: ['--member'],
}
const nodes: FlagRow = {
  flags: '--nodes',
  help: 'use the own keys of all alive and suspect members',
}
const acks: FlagRow = {
  flags: '--acks <count>',
  help: 'wait until this number of members hold it, the agent included, or majority, or all (default: a second member, if there is one); exit code 5 on timeout',
  values: ['majority', 'all'],
}
const sync: FlagRow = {
  flags: '--sync <count>',
  help: 'first synchronize with this number of other members, or majority; exit code 5 on timeout',
  values: ['majority'],
}
/** The flags that name a shared value of any type. */
const valueFlags = [
  {
    flags: '--map <name>',
    help: 'shared map of the key, kv by default; for an element, its set',
  },
  {
    flags: '--type <type>',
    help: `type of the shared value: ${listed(sharedKinds)}; map by default`,
    values: sharedKinds,
  },
]

const READ_TIMEOUT = 'time limit for the agent and for --sync, such as 500ms or 5s'
const WRITE_TIMEOUT = 'time limit for the agent and for other members, such as 500ms or 5s'
const forms = ['json', 'ndjson'] as const

/** `kv`, and its subcommands after it. */
export const kvRows: readonly CommandRow[] = [
  {
    name: 'kv',
    summary: 'list, read, set, delete and watch keys that all members hold',
    examples: ['hearsay kv set limit 100', 'hearsay kv get limit', 'hearsay kv ls --nodes'],
    flags: [],
    takes: [],
    load: async () => (await import('../commands/kv.ts')).kv,
  },
  {
    name: 'kv ls',
    args: '[prefix]',
    summary: 'list the keys of one map, kv by default, or those with a prefix',
    examples: [
      'hearsay kv ls',
      'hearsay kv ls --map flags',
      'hearsay kv ls svc/ --nodes',
      'hearsay kv ls --node web-2 -o name',
    ],
    flags: [
      map,
      own,
      node,
      nodes,
      sync,
      { flags: '--limit <n>', help: 'list at most this number of keys; all by default' },
    ],
    takes: ['output', 'agent'],
    timeout: READ_TIMEOUT,
    load: async () => (await import('../commands/kv-ls.ts')).kvLs,
  },
  {
    name: 'kv get',
    args: '<key>',
    summary: 'print the exact bytes of a value; exit code 6 if the key does not exist',
    examples: [
      'hearsay kv get limit',
      'hearsay kv get role --node web-2',
      'hearsay kv get cert --map tls > cert.der',
    ],
    flags: [map, own, node, sync],
    takes: ['output', 'agent'],
    forms,
    timeout: READ_TIMEOUT,
    load: async () => (await import('../commands/kv-get.ts')).kvGet,
  },
  {
    name: 'kv set',
    args: '<key> [value]',
    summary: 'set a key; a value of - is read from standard input',
    examples: [
      'hearsay kv set limit 100 --acks majority',
      `hearsay kv set sale '"off"' --map flags`,
      'hearsay kv set flags --map cfg --as json --file flags.json',
      'date | hearsay kv set seen - --own --ttl 30s',
      'hearsay kv set status draining --as text --lease',
    ],
    flags: [
      map,
      own,
      acks,
      {
        flags: '--file <file>',
        help: 'read the value from this file; JSON loses its comments and last commas with --as json, or if the application cannot read it otherwise',
      },
      {
        flags: '--as <type>',
        help: 'reject a value that is not of this type; maps read JSON by default, so text and bytes also confirm that the map has such a codec',
        choices: ['json', 'text', 'bytes'],
      },
      { flags: '--ttl <duration>', help: 'expire the key after this time, such as 30s or 2h' },
      {
        flags: '--lease',
        help: 'bind the shared key to the agent: readers see it only while the agent is alive',
      },
    ],
    takes: ['output', 'agent', 'dry-run'],
    timeout: WRITE_TIMEOUT,
    load: async () => (await import('../commands/kv-set.ts')).kvSet,
  },
  {
    name: 'kv rm',
    args: '<key>',
    summary: 'delete a key; exit code 6 if it does not exist',
    examples: ['hearsay kv rm limit', 'hearsay kv rm role --own --yes'],
    flags: [map, own, acks],
    takes: ['output', 'agent', 'confirm', 'dry-run'],
    timeout: WRITE_TIMEOUT,
    load: async () => (await import('../commands/kv-rm.ts')).kvRm,
  },
  {
    name: 'kv watch',
    args: '[prefix]',
    summary: 'print changes of keys as they happen; in a pipe, one JSON object per line',
    examples: [
      'hearsay kv watch',
      'hearsay kv watch role --nodes --initial',
      'hearsay kv watch --map cfg --count 1',
    ],
    flags: [
      map,
      own,
      node,
      nodes,
      { flags: '--initial', help: 'print the existing keys first' },
      { flags: '--count <n>', help: 'exit after this number of changes' },
    ],
    takes: ['output', 'agent'],
    forms,
    timeout: 'exit after this time, such as 5s or 2m; exit code 5 if --count was not reached',
    load: async () => (await import('../commands/kv-watch.ts')).kvWatch,
  },
  {
    name: 'kv incr',
    args: '<counter> [by]',
    summary: 'add a number, by default 1, to a shared counter and print the new value',
    examples: [
      'hearsay kv incr visits',
      'hearsay kv incr visits 10',
      'hearsay kv incr visits -- -1',
    ],
    flags: [acks],
    takes: ['output', 'agent'],
    forms,
    timeout: WRITE_TIMEOUT,
    load: async () => (await import('../commands/kv-count.ts')).kvIncr,
  },
  {
    name: 'kv count',
    args: '<counter>',
    summary: 'print the value of a shared counter; 0 if it does not exist',
    examples: ['hearsay kv count visits', 'hearsay kv count visits --sync majority'],
    flags: [sync],
    takes: ['output', 'agent'],
    forms,
    timeout: READ_TIMEOUT,
    load: async () => (await import('../commands/kv-count.ts')).kvCount,
  },
  {
    name: 'kv add',
    args: '<set> <elements...>',
    summary: 'add elements to a shared set',
    examples: ['hearsay kv add blocked 10.0.0.9 10.0.0.8'],
    flags: [acks],
    takes: ['output', 'agent'],
    timeout: WRITE_TIMEOUT,
    load: async () => (await import('../commands/kv-elements.ts')).kvAdd,
  },
  {
    name: 'kv remove',
    args: '<set> <elements...>',
    summary: 'remove elements from a shared set; exit code 6 if one is not in it',
    examples: ['hearsay kv remove blocked 10.0.0.9'],
    flags: [acks],
    takes: ['output', 'agent'],
    timeout: WRITE_TIMEOUT,
    load: async () => (await import('../commands/kv-elements.ts')).kvRemove,
  },
  {
    name: 'kv members',
    args: '<set>',
    summary: 'print the elements of a shared set, one per line',
    examples: ['hearsay kv members blocked'],
    flags: [sync],
    takes: ['output', 'agent'],
    timeout: READ_TIMEOUT,
    load: async () => (await import('../commands/kv-elements.ts')).kvMembers,
  },
  {
    name: 'kv maps',
    args: '[prefix]',
    summary: 'list the shared maps, counters, sets and so on that have keys',
    examples: ['hearsay kv maps', 'hearsay kv maps shop. -o name'],
    flags: [],
    takes: ['output', 'agent'],
    load: async () => (await import('../commands/kv-maps.ts')).kvMaps,
  },
  {
    name: 'kv explain',
    args: '<key>',
    summary:
      'explain the value of a shared key: the write of each member, who may lack it, and why deleted data is kept',
    examples: [
      'hearsay kv explain limit',
      'hearsay kv explain visits --type counter',
      'hearsay kv explain 10.0.0.9 --type set --map blocked',
    ],
    flags: valueFlags,
    takes: ['output', 'agent'],
    forms,
    load: async () => (await import('../commands/kv-explain.ts')).kvExplain,
  },
  {
    name: 'kv compare',
    args: '<key>',
    summary: 'ask all members for their version of a shared key; exit code 4 if some do not answer',
    examples: [
      'hearsay kv compare limit',
      'hearsay kv compare visits --type counter',
      'hearsay kv compare limit -o name # members with an old version',
    ],
    flags: valueFlags,
    takes: ['output', 'agent'],
    timeout: 'time limit for the answers of the members, such as 500ms or 5s; 2s by default',
    forms: [...forms, 'name'],
    load: async () => (await import('../commands/kv-compare.ts')).kvCompare,
  },
  {
    name: 'kv stats',
    summary: 'show how much state the agent holds and how far it has spread',
    examples: [
      'hearsay kv stats',
      'hearsay kv stats -o name # absent members that hold up the deletion of tombstones',
    ],
    flags: [],
    takes: ['output', 'agent'],
    forms: [...forms, 'name'],
    load: async () => (await import('../commands/kv-stats.ts')).kvStats,
  },
]
