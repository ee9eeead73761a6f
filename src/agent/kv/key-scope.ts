// Finds out from its flags which keys a `kv` command means: those of a shared map, which every
// member can write, or the own keys of one member or of all.

import { type CommandContext, textFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { listed, pasted } from '../terminal/text.ts'

export type KeyScope =
  | { readonly kind: 'map'; readonly map: string }
  | { readonly kind: 'own' }
  | { readonly kind: 'node'; readonly node: string }
  /** All members that are alive or suspect. */
  | { readonly kind: 'nodes' }

/** The default shared map. */
export const MAP = 'kv'

/** Returns the scope that the flags name. Throws exit 2 if they name several. */
export function scopeOf({ flags }: Pick<CommandContext, 'flags'>): KeyScope {
  const map = textFlag(flags, 'map')
  const node = textFlag(flags, 'node')
  const scopes: readonly KeyScope[] = [
    ...(map === undefined ? [] : [{ kind: 'map', map } as const]),
    ...(flags.own === true ? [{ kind: 'own' } as const] : []),
    ...(node === undefined ? [] : [{ kind: 'node', node } as const]),
    ...(flags.nodes === true ? [{ kind: 'nodes' } as const] : []),
  ]
  const [scope, another] = scopes
  if (another === undefined) return scope ?? { kind: 'map', map: MAP }
  const message = `${listed(scopes.map(({ kind }) => `--${kind}`))} exclude each other`
  throw new CommandError(exits.usage, message, 'keep only one of them')
}

/** Names the command that lists the keys of a scope. */
export function lsHint(scope: KeyScope): string {
  return `hearsay kv ls${flagOf(scope)} lists the existing keys`
}

function flagOf(scope: KeyScope): string {
  switch (scope.kind) {
    case 'map':
      return scope.map === MAP ? '' : ` --map ${flagWord(scope.map)}`
    case 'node':
      return ` --node ${flagWord(scope.node)}`
    case 'own':
      return ' --own'
    case 'nodes':
      return ' --nodes'
  }
}

/** Quotes the value of a flag. Unlike an argument, it may begin with a dash without a `--`. */
const flagWord = (name: string): string => pasted(name).replace(/^-- /, '')

/** Returns the scope of a key to write; only a member itself can write its own keys. */
export function writtenScopeOf(
  context: Pick<CommandContext, 'flags'>,
): Extract<KeyScope, { kind: 'map' | 'own' }> {
  const scope = scopeOf(context)
  if (scope.kind === 'map' || scope.kind === 'own') return scope
  throw new CommandError(exits.usage, 'the own keys of another member are read-only')
}
