// The role, host, load and options that a plan gives to each member.

import type { Logger } from 'hearsay'
import type { SimNodeOptions } from 'hearsay/testing'
import type { Database } from './database.ts'
import type { Plan, Role } from './plan.ts'

export type LoggerOf = (name: string) => Logger

const TINY_LIMITS = {
  waitingMessages: 8,
  waitingBytes: 30_000,
  topics: 3,
  payloadBytes: 30_000,
  missingPayloads: 4,
}

const indexOf = (name: string) => Number(name.slice(1)) - 1

/** A new name with the same role and load. The step is a multiple of the length of each list in a plan. */
export function successorOf(name: string, used: readonly string[]): string {
  const next = `n${indexOf(name) + 601}`
  // A process that is killed during a deployment returns beside its successor, and the next one replaces both.
  return used.includes(next) ? successorOf(next, used) : next
}

export function roleOf({ roles = [] }: Plan, name: string): Role {
  return roles[indexOf(name) % roles.length] ?? 'service'
}

export function turnMsOf({ turnsMs = [] }: Plan, name: string): number {
  return turnsMs[indexOf(name) % turnsMs.length] ?? 0
}

/** The host on which a member starts first. Workers run outside the network of the others. */
export function firstHostOf(plan: Plan, name: string): string {
  if (roleOf(plan, name) === 'worker') return `host of ${name}`
  return `host ${Math.floor(indexOf(name) / (plan.membersPerHost ?? 1))}`
}

export function optionsOf(
  plan: Plan,
  name: string,
  host: string,
  loggerOf: LoggerOf,
  database?: Database,
): SimNodeOptions {
  const { isEncrypted, hasTinyLimits, payloadCopies, network, stores = [] } = plan
  const store = database?.storeOf(name, stores[indexOf(name) % stores.length] ?? 'shared')
  return {
    livesOn: true,
    host,
    logger: loggerOf(name),
    tcpOnly: network === 'tcp-only',
    outboundOnly: roleOf(plan, name) === 'worker',
    ...(isEncrypted && { keyring: [new Uint8Array(16).fill(1)] }),
    ...(store && { state: { store } }),
    limits: {
      ...(hasTinyLimits && TINY_LIMITS),
      ...(payloadCopies !== undefined && { payloadCopies, relayedBytes: 1 }),
    },
  }
}
