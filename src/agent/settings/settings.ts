// Combines the settings of an agent: flag, then environment, then configuration file, then default.
// Remembers where each value came from. Keys are kept apart and never shown.

import type { Tunables } from '../../core/index.ts'
import type { NodeOptions } from '../../host/api/node-api.ts'
import type { Environment } from '../contract.ts'
import { visible } from '../terminal/text.ts'
import { Mistakes } from './config-errors.ts'
import { readConfigFile } from './config-file.ts'
import { findKeys } from './keys.ts'
import { type Remark, remarksOn } from './remarks.ts'
import { type OptionRow, optionRows } from './rows.ts'
import { isBlank, type OptionValue, readText } from './values.ts'
import { settingsIn } from './variables.ts'

export type Origin = 'flag' | 'environment' | 'file' | 'default'

export interface Setting {
  readonly value: OptionValue
  readonly origin: Exclude<Origin, 'default'>
}

export interface SettingsSource {
  /** Texts given on the command line, by option key. */
  readonly flags: ReadonlyMap<string, readonly string[]>
  readonly env: Environment
  readonly configFile: string | undefined
  readonly platform: NodeJS.Platform
}

export interface Settings {
  readonly byKey: ReadonlyMap<string, Setting>
  /** Base64 keys, the one that encrypts first. */
  readonly keyring: readonly string[]
  /** `HEARSAY_KEY` or the key file; undefined without keys. */
  readonly keysFrom: string | undefined
  /** Remarks about settings that have no effect, or another effect than expected. */
  readonly remarks: readonly Remark[]
  readonly configFile: string | undefined
}

/** Reads all sources. Throws a `CommandError` that lists every mistake. */
export function readSettings(source: SettingsSource): Settings {
  const mistakes = new Mistakes()
  const settings = gatherSettings(source, mistakes)
  mistakes.throwIfAny()
  return settings
}

/** Reads all sources. Errors go to `mistakes`, and the wrong settings are left out. */
export function gatherSettings(source: SettingsSource, mistakes: Mistakes): Settings {
  const { configFile, platform } = source
  const env = settingsIn(source.env)
  const fromFile = configFile === undefined ? new Map() : readConfigFile(configFile, mistakes)
  const byKey = new Map<string, Setting>()
  for (const row of optionRows) {
    const setting = settingOf(row, { ...source, env }, fromFile, mistakes)
    if (setting !== undefined) byKey.set(row.key, setting)
  }
  const keyFile = textOf(byKey, 'keyringFile')
  const found = mistakes.attempt(() => findKeys({ ...source, env }, keyFile))
  const settings = { byKey, keyring: found?.keys ?? [], keysFrom: found?.from }
  return { ...settings, remarks: remarksOn(settings, env, platform, mistakes), configFile }
}

/** True for an empty variable. For free text, quotes alone are a value, which is refused later. */
function isUnset({ type }: OptionRow, variable: string): boolean {
  return variable === '' || (type.kind !== 'free' && isBlank(variable))
}

function settingOf(
  row: OptionRow,
  source: SettingsSource,
  fromFile: ReadonlyMap<string, OptionValue>,
  mistakes: Mistakes,
): Setting | undefined {
  const given = source.flags.get(row.key)
  const variable = source.env[row.env]
  const origin = given !== undefined ? 'flag' : 'environment'
  const texts = given ?? (variable === undefined || isUnset(row, variable) ? undefined : [variable])
  if (texts === undefined) {
    const value = fromFile.get(row.key)
    if (value !== undefined) return { value, origin: 'file' }
    if (variable !== undefined && row.guards) {
      mistakes.add(`${row.env} is set and empty`, 'give it a value, or unset it')
    }
    return undefined
  }
  const reading = readText(row, texts)
  if (reading.ok) return { value: reading.value, origin }
  mistakes.add(`${origin === 'flag' ? row.flag : row.env}: ${visible(reading.problem)}`)
  return undefined
}

/** The options for `createNode`, without logger. */
export function nodeOptionsOf(settings: Settings): NodeOptions {
  const { byKey } = settings
  const dev = isOn(byKey, 'dev')
  const profile = textOf(byKey, 'profile')
  const application = textOf(byKey, 'application')
  const join = listOf(byKey, 'join') ?? (dev ? ['localhost'] : [])
  return {
    ...tunablesOf(byKey),
    name: textOf(byKey, 'name'),
    bind: textOf(byKey, 'bind') ?? (dev ? '127.0.0.1' : undefined),
    advertise: textOf(byKey, 'advertise'),
    // An agent belongs to no project until it joins one, so `--dev` and `hearsay join` need no label.
    label: textOf(byKey, 'label') ?? (dev || join === undefined ? '' : undefined),
    plaintext: isOn(byKey, 'plaintext'),
    keyring: settings.keyring.length > 0 ? settings.keyring : undefined,
    join,
    aloneAfterMs: numberOf(byKey, 'aloneAfter'),
    splitBrain: textOf(byKey, 'splitBrain') === 'allow' ? 'allow' : undefined,
    tags: pairsOf(byKey, 'tags'),
    profile: profile === 'wan' || profile === 'local' || profile === 'lan' ? profile : undefined,
    application: application === 'serf' || application === 'memberlist' ? application : undefined,
    allow: listOf(byKey, 'allow'),
    leaveTimeoutMs: numberOf(byKey, 'leaveTimeout'),
    state: stateOf(byKey),
  }
}

function stateOf(byKey: ReadonlyMap<string, Setting>): NodeOptions['state'] {
  const dataDir = textOf(byKey, 'dataDir')
  const given = textOf(byKey, 'durability')
  if (dataDir === undefined && given === undefined) return undefined
  const durability = given === 'none' || given === 'fsync' ? given : 'async'
  return { ...(dataDir !== undefined && { dataDir }), durability }
}

function tunablesOf(byKey: ReadonlyMap<string, Setting>): Partial<Tunables> {
  const entries = optionRows.flatMap((row) => {
    const setting = row.tunable === undefined ? undefined : byKey.get(row.key)
    return setting === undefined ? [] : [[row.tunable, setting.value] as const]
  })
  // The row of each option has read its value, but the compiler cannot connect the types.
  return Object.fromEntries(entries) as Partial<Tunables>
}

/** The text of an option, if it was given. */
export function textOf(byKey: ReadonlyMap<string, Setting>, key: string): string | undefined {
  const value = byKey.get(key)?.value
  return typeof value === 'string' ? value : undefined
}

/** The number (milliseconds for durations) of an option, if it was given. */
export function numberOf(byKey: ReadonlyMap<string, Setting>, key: string): number | undefined {
  const value = byKey.get(key)?.value
  return typeof value === 'number' ? value : undefined
}

/** Whether a flag is on; false if it was not given. */
export function isOn(byKey: ReadonlyMap<string, Setting>, key: string): boolean {
  return byKey.get(key)?.value === true
}

/** The list of an option, if it was given. */
export function listOf(
  byKey: ReadonlyMap<string, Setting>,
  key: string,
): readonly string[] | undefined {
  const value = byKey.get(key)?.value
  return Array.isArray(value) ? value : undefined
}

/** The pairs of an option, if they were given. */
export function pairsOf(
  byKey: ReadonlyMap<string, Setting>,
  key: string,
): Readonly<Record<string, string>> | undefined {
  const value = byKey.get(key)?.value
  if (typeof value !== 'object' || Array.isArray(value)) return undefined
  return Object.fromEntries(Object.entries(value))
}
