// Checks settings with the functions of the start itself, so that `--check-config` and the start
// always agree. A mistake is named in the form in which the user gave the setting.

import type { HearsayError } from '../../core/index.ts'
import { findObstacles, findWrongOptions, isOfThisMachine } from '../../node/check-node.ts'
import { CommandError, exits } from '../contract.ts'
import { Mistakes } from '../settings/config-errors.ts'
import { type OptionRow, optionRows } from '../settings/rows.ts'
import { nodeOptionsOf, type Settings } from '../settings/settings.ts'
import { visible } from '../terminal/text.ts'
import {
  givenTokenOf,
  type HttpAddress,
  httpAddressOf,
  httpHint,
  metricsAddressOf,
} from './http-address.ts'
import { checkRecordingPath } from './recording-file.ts'

export interface StartToCheck {
  readonly settings: Settings
  readonly platform: NodeJS.Platform
  /** The file of `--record`. */
  readonly record: string | undefined
}

/** Finds mistakes in the settings themselves and in the files that they name. */
export function checkSettings({ settings, platform }: StartToCheck, mistakes: Mistakes): void {
  mistakes.attempt(() => httpAddressOf(settings))
  mistakes.attempt(() => metricsAddressOf(settings))
  mistakes.attempt(() => givenTokenOf(settings, platform))
  const wrong = findWrongOptions(nodeOptionsOf(settings))
  for (const problem of wrong?.problems ?? []) mistakes.add(asGiven(problem, settings))
}

/**
 * Finds problems of this machine with the settings; a start would meet them one by one.
 * Returns the summary of the state file.
 */
export async function checkMachine(start: StartToCheck, mistakes: Mistakes) {
  const { settings, record } = start
  if (record !== undefined) mistakes.attempt(() => checkRecordingPath(record))
  // An invalid address has been reported already.
  const httpAddress = new Mistakes().attempt(() => httpAddressOf(settings))
  await mistakes.attemptLater(async () => await checkHttpHost(httpAddress))
  const { obstacles, stateFile } = await findObstacles(nodeOptionsOf(settings))
  for (const error of obstacles) {
    if (error.code !== 'HEARSAY_CONFIG') mistakes.note(startErrorOf(error))
    else for (const problem of error.problems) mistakes.add(asGiven(problem, settings))
  }
  return stateFile
}

/** Converts the error of a node that does not start to an error of the command line. */
export function startErrorOf(error: HearsayError): CommandError {
  const exit = error.code === 'HEARSAY_CONFIG' ? exits.usage : exits.failed
  return new CommandError(exit, error.message, bindHint(error), error)
}

function bindHint({ code, message }: HearsayError): string | undefined {
  if (code !== 'HEARSAY_BIND_FAILED') return undefined
  if (!message.includes('in use')) {
    return 'give --bind an address of this machine; the default is 0.0.0.0, and 127.0.0.1 with --dev or without a key'
  }
  return 'leave --bind out to use the next free port, or find the process that uses it: ss -lunp'
}

async function checkHttpHost(httpAddress: HttpAddress | undefined): Promise<void> {
  if (httpAddress === undefined || (await isOfThisMachine(httpAddress.host))) return
  const message = `the HTTP API cannot listen: ${visible(httpAddress.host)} is not an address of this machine`
  throw new CommandError(exits.failed, message, httpHint('EADDRNOTAVAIL'))
}

/** Changes `name: …` of the library to `--name: …`, `HEARSAY_NAME: …` or `agent.json: name: …`. */
function asGiven(problem: string, { byKey, keysFrom, configFile = '' }: Settings): string {
  const [, name = '', rest = ''] = /^(?:state\.)?(\w+)(?:\[\d+\])?: (.*)$/s.exec(problem) ?? []
  const row = optionRows.find((one) => isNamed(one, name))
  const shown = visible(rest.replace('state.dataDir', 'a folder for state'), 1000)
  if (name === 'keyring') return `${visible(keysFrom ?? name)}: ${shown}`
  if (row === undefined) return visible(problem, 1000)
  const origin = byKey.get(row.key)?.origin
  if (origin === 'file') return `${visible(configFile)}: ${row.key}: ${shown}`
  return `${origin === 'environment' ? row.env : row.flag}: ${shown}`
}

function isNamed({ key, tunable }: OptionRow, name: string): boolean {
  return key === name || tunable === name || `${key}Ms` === name
}
