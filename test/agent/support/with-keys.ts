// Starts an agent among members that have keys of their own, for the tests of `hearsay kv`.

import { type RunningAgent, startAmongOthers } from './running-agent.ts'

const bytes = (text: string) => new TextEncoder().encode(text)

export async function withKeys(): Promise<RunningAgent> {
  const agent = await startAmongOthers()
  const { state } = agent.world
  state.perform('ann', { kind: 'state-set', key: 'role', value: bytes('search') })
  state.perform('bob', { kind: 'state-set', key: 'role', value: bytes('api'), ttlMs: 30_000 })
  state.perform('bob', { kind: 'state-set', key: 'cert', value: Uint8Array.of(0xff, 0, 0x0a) })
  state.perform('dan', { kind: 'state-set', key: 'role', value: bytes('work') })
  return agent
}
