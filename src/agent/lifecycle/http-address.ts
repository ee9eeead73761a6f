// Reads from the options where the agent's HTTP API listens, and its token. Refuses settings that
// would open the API to outsiders by mistake.

import { randomBytes } from 'node:crypto'
import { accessSync, constants, existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { PORT_MAX } from '../../core/base/limits.ts'
import { looksSecret } from '../../node/key-text.ts'
import { CommandError, DEFAULT_HTTP_PORT, exits, reasonOf } from '../contract.ts'
import { isLoopback } from '../http/loopback.ts'
import type { RouteId } from '../http/routes.ts'
import { readSecretFile, writeSecretFile } from '../settings/secret-file.ts'
import { isOn, listOf, type Settings, textOf } from '../settings/settings.ts'
import { visible } from '../terminal/text.ts'

export interface HttpAddress {
  readonly host: string
  readonly port: number
  readonly fallForward: boolean
  readonly hostNames: readonly string[]
  /** Reads need no token. */
  readonly openRead: boolean
  /** The routes to serve; all by default. */
  readonly only?: readonly RouteId[]
}

/** Tells whether the options ask for pages. */
export function hasPages({ byKey }: Settings): boolean {
  return isOn(byKey, 'ui') || isOn(byKey, 'uiWrite')
}

/** Returns the address, or undefined for `off`. Throws exit 2 if it is invalid or unsafe. */
export function httpAddressOf(settings: Settings): HttpAddress | undefined {
  const { byKey } = settings
  const given = textOf(byKey, 'http')
  // YAML reads `off` as a boolean, and passes it on as `false`.
  if (/^(?:off|false)$/i.test(given ?? '')) {
    if (!hasPages(settings)) return undefined
    throw new CommandError(exits.usage, '--ui needs HTTP, but --http is off')
  }
  const { host, port } = parseHttp('--http', given)
  if (!isLoopback(host) && !isOn(byKey, 'insecureHttp')) {
    throw new CommandError(
      exits.usage,
      `--http ${host} can be reached from other machines, and the token would cross the network unencrypted`,
      'use --http-metrics for probes and Prometheus, put a TLS proxy in front of 127.0.0.1, or add --insecure-http if nobody else uses the network',
    )
  }
  return {
    host,
    port: port ?? DEFAULT_HTTP_PORT,
    fallForward: port === undefined,
    hostNames: listOf(byKey, 'httpNames') ?? [],
    openRead: isLoopback(host) && byKey.get('httpTokenForReads')?.value === false,
  }
}

/** Returns the address for probes and Prometheus, if there is one. Throws exit 2 if it is invalid. */
export function metricsAddressOf({ byKey }: Settings): HttpAddress | undefined {
  const given = textOf(byKey, 'httpMetrics')
  if (given === undefined) return undefined
  const { host, port } = parseHttp('--http-metrics', given)
  if (port === undefined)
    throw new CommandError(exits.usage, '--http-metrics needs a port', 'such as 0.0.0.0:9464')
  const hostNames = listOf(byKey, 'httpNames') ?? []
  const only = ['live', 'ready', 'metrics'] as const
  return { host, port, fallForward: false, hostNames, openRead: true, only }
}

function parseHttp(
  flag: string,
  text: string | undefined,
): { host: string; port: number | undefined } {
  if (text === undefined) return { host: '127.0.0.1', port: undefined }
  const bracketed = /^\[([0-9a-fA-F:.]+)\](?::(\d{1,5}))?$/.exec(text)
  const plain = /^([A-Za-z0-9._-]*)(?::(\d{1,5}))?$/.exec(
    /^\d{1,5}$/.test(text) ? `:${text}` : text,
  )
  const match = bracketed ?? plain
  const port = match?.[2] === undefined ? undefined : Number(match[2])
  if (match === null || (port !== undefined && port > PORT_MAX)) {
    throw new CommandError(exits.usage, `${flag}: address:port expected, got ${text}`)
  }
  // Use the literal address, since a hosts file may give `localhost` another one.
  return { host: !match[1] || match[1] === 'localhost' ? '127.0.0.1' : match[1], port }
}

/** Returns the API token: from the configured file, which is made if missing, else a new one. */
export function httpTokenOf(settings: Settings, platform: NodeJS.Platform): string {
  const given = givenTokenOf(settings, platform)
  if (given !== undefined) return given
  const fresh = randomBytes(32).toString('base64url')
  const file = textOf(settings.byKey, 'httpTokenFile')
  if (file !== undefined) writeSecretFile(file, `${fresh}\n`)
  return fresh
}

/** Returns the token of the configured file, if it exists. Throws exit 2 if it has no token. */
export function givenTokenOf({ byKey }: Settings, platform: NodeJS.Platform): string | undefined {
  const file = textOf(byKey, 'httpTokenFile')
  if (file === undefined) return undefined
  if (!existsSync(file) && !/[/\\]/.test(file) && looksSecret(file)) {
    const message =
      'the token file does not exist; its name is not shown, because it may be the token itself'
    throw new CommandError(exits.usage, message, 'write the token into a file and give its path')
  }
  if (!existsSync(file)) {
    refuseWithoutFolder(file)
    return undefined
  }
  const token = readSecretFile(file, platform).trim()
  if (/^[A-Za-z0-9_-]{16,256}$/.test(token)) return token
  throw new CommandError(
    exits.usage,
    `${visible(file)} holds no valid token: 16 to 256 of A–Z a–z 0–9 _ - expected`,
    'remove the file; the agent then creates a valid one',
  )
}

function refuseWithoutFolder(file: string): void {
  try {
    accessSync(dirname(file), constants.W_OK)
  } catch (error) {
    const message = `the token file ${visible(file)} cannot be created: ${reasonOf(error)}`
    throw new CommandError(exits.failed, message, 'create its folder, or give another path', error)
  }
}

/** Returns the next step if the API cannot listen, by the system's error code. */
export function httpHint(code: string): string {
  if (code === 'EADDRINUSE') return 'leave --http out to use the next free port'
  if (code !== 'EADDRNOTAVAIL') return 'give --http another port, or off'
  return "give --http an address of this machine, such as '[::1]:7980', or off; the default is 127.0.0.1"
}
