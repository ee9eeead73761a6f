// Reads a key from a file or standard input, never from an argument: all users of a machine can
// read the arguments of its processes. A key that members already have can be named by its id.

import { existsSync } from 'node:fs'
import { keyId } from '../../core/wire/index.ts'
import { NodeCipher } from '../../node/cipher.ts'
import type { CommandContext } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { isLoopback } from '../http/loopback.ts'
import { keysIn, readKeys } from '../settings/keys.ts'

const INPUT_BYTES_MAX = 4096

/** Returns the one key in the file that the first argument names, as base64. Throws exit 2. */
export async function givenKey(context: CommandContext): Promise<string> {
  const [source = ''] = context.arguments
  const keys = source === '-' ? await keysOfInput(context) : readKeys(source, context.io.platform)
  const [key] = keys
  if (key !== undefined && keys.length === 1) return key
  const message = `${source === '-' ? 'standard input' : source} holds ${keys.length} keys; exactly one expected`
  throw new CommandError(exits.usage, message, 'put only the new key into the file')
}

async function keysOfInput({ io, signal }: CommandContext): Promise<readonly string[]> {
  const read = await io.readInput({ bytesMax: INPUT_BYTES_MAX, signal })
  if (read === undefined)
    throw new CommandError(exits.usage, 'standard input is too long for a key')
  return keysIn('standard input', Buffer.from(read).toString('utf8'))
}

/** Returns the id of a key. The first argument is the id, or names the file with the key. */
export async function givenId(context: CommandContext): Promise<string> {
  const [source = ''] = context.arguments
  if (/^[0-9a-f]{16}$/i.test(source) && !existsSync(source)) return source.toLowerCase()
  return idOfKey(await givenKey(context))
}

export function idOfKey(key: string): string {
  const bytes = Uint8Array.from(Buffer.from(key, 'base64'))
  return Buffer.from(keyId(new NodeCipher(), bytes)).toString('hex')
}

/** Refuses to send a key to another machine, since the connection is not encrypted. */
export function checkIsHere(context: CommandContext): void {
  const { url } = context.agent().found
  if (isLoopback(new URL(url).hostname)) return
  const message = `the agent at ${url} is on another machine, and the key would be sent unencrypted`
  throw new CommandError(exits.refused, message, 'run this command on the machine of that agent')
}
