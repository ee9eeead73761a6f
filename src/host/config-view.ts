// The options in use as plain data, for users and the HTTP API. Never contains keys.

import { type OptionName, optionTable } from '../core/index.ts'
import type { NodeParts } from './node-parts.ts'

/** All protocol options and the node's identity; `encrypted` stands for the keyring. */
export function plainConfig(
  { config, transport, seeds, told, state, aloneAfterMs, splitBrain, hasAutomaticKey }: NodeParts,
  address: string,
): Readonly<Record<string, unknown>> {
  const names = Object.keys(optionTable).filter((name): name is OptionName => name in config)
  return Object.freeze({
    name: config.name,
    bind: transport.bound.toString(),
    advertise: address,
    ...(told && { advertiseReason: told.reason }),
    profile: config.profile,
    application: config.application,
    label: config.label,
    encrypted: config.keyring.length > 0,
    keys: config.keyring.length,
    ...(hasAutomaticKey && { automaticKey: true }),
    join: [...seeds],
    ...(aloneAfterMs !== undefined && { aloneAfterMs }),
    ...(splitBrain && { splitBrain }),
    ...(state?.dataDir !== undefined && { dataDir: state.dataDir }),
    tags: Object.fromEntries(config.tags),
    ...Object.fromEntries(names.map((name) => [name, config[name]])),
  })
}
