// `hearsay kv set KEY VALUE`: stores the exact bytes from the command line, a file or standard
// input, up to the size limit. The agent refuses those that an application could not read (kv/readable.ts).
// A file loses its comments and last commas only with `--as json`, or after that refusal.

import { isUtf8 } from 'node:buffer'
import { KEY_TTL_MS_MAX } from '../../core/base/limits.ts'
import { VALUE_BYTES_MAX } from '../../core/wire/state-limits.ts'
import { UNREADABLE_HINT } from '../client-errors.ts'
import { type CommandContext, type RunCommand, textFlag } from '../command.ts'
import { CommandError, codeOf, type Exit, exits } from '../contract.ts'
import { ackText, exitOfAcks, writeWait } from '../kv/acks.ts'
import { type JsonFile, readJsonFile } from '../kv/json-file.ts'
import { type KeyScope, writtenScopeOf } from '../kv/key-scope.ts'
import { unreadableNote } from '../kv/readable.ts'
import { readSmallBytes } from '../settings/bounded-file.ts'
import { noteEncoding } from '../terminal/encoding-note.ts'
import { pasted, plural, visible } from '../terminal/text.ts'
import { durationMs } from '../terminal/time.ts'

/** Sets a key. */
export const kvSet: RunCommand = async (context) => {
  const { print, flags, arguments: args } = context
  const scope = writtenScopeOf(context)
  const key = args[0] ?? ''
  const shown = visible(key)
  const ttlMs = ttlOf(context)
  if (flags.lease === true && scope.kind === 'own') {
    const help = `leave out --own: hearsay kv set --lease ${pasted(key)} VALUE`
    throw new CommandError(
      exits.usage,
      '--lease works with keys of shared maps only, not with --own',
      help,
    )
  }
  const given = await givenValue(context)
  const type = textFlag(flags, 'as')
  const path = textFlag(flags, 'file')
  const file = path === undefined ? undefined : readJsonFile(path, given)
  const value = type === 'json' && file !== undefined ? jsonOf(file, given) : given
  noteEncoding(print, value)
  checkType(value, type)
  if (flags.dryRun === true) {
    const line = `would set ${shown} to ${plural(value.length, 'byte')}`
    const body = { key, sizeBytes: value.length }
    print.answer({ kind: 'DryRun', body, names: [key], text: () => print.line(line) })
    return exits.done
  }
  const ttl = ttlMs === undefined ? {} : { ttlMs: String(ttlMs) }
  const lease = flags.lease === true ? { lease: 'true' } : {}
  const asGiven = { key, value, type, life: { ...ttl, ...lease } }
  return await (file ? writeFile(context, scope, asGiven, file) : write(context, scope, asGiven))
}

type Scope = Extract<KeyScope, { kind: 'map' | 'own' }>

const FILE_HINT = 'correct the file; to write it as it is, use --as text or --as bytes'

function jsonOf(file: JsonFile, given: Uint8Array): Uint8Array {
  if (file.kind === 'invalid') throw new CommandError(exits.usage, file.problem, FILE_HINT)
  return file.kind === 'converted' ? checkSize(file.json) : given
}

async function writeFile(
  context: CommandContext,
  scope: Scope,
  given: Write,
  file: JsonFile,
): Promise<Exit> {
  const advice =
    file.kind === 'invalid'
      ? `${file.problem}; for another codec, add --as text or --as bytes`
      : 'add --as json to convert the file, or --as text for codecs.text()'
  try {
    return await write(context, scope, { advice, ...given })
  } catch (error) {
    if (!(error instanceof CommandError) || error.hint !== UNREADABLE_HINT) throw error
    if (file.kind === 'converted' && given.type === undefined) {
      const value = checkSize(file.json)
      return await writeFile(context, scope, { ...given, value }, { kind: 'exact' })
    }
    const hint = file.kind === 'invalid' ? `${file.problem}; ${FILE_HINT}` : FILE_HINT
    throw new CommandError(error.exit, error.message, hint, error)
  }
}

interface Write {
  readonly key: string
  readonly value: Uint8Array
  /** The value of `--as`. */
  readonly type: string | undefined
  /** The next step if the value is not JSON. */
  readonly advice?: string
  readonly life: { readonly ttlMs?: string; readonly lease?: string }
}

async function write(
  context: CommandContext,
  scope: Scope,
  { key, value: body, type, advice, life }: Write,
): Promise<Exit> {
  const { print } = context
  const wait = writeWait(context)
  const client = context.agent()
  const isJudged = scope.kind === 'map' && type !== 'text' && type !== 'bytes'
  const note = isJudged
    ? await unreadableNote(client, { map: scope.map, key, value: body }, advice)
    : undefined
  const query = { ...life, ...wait.query, ...(isJudged ? { check: 'true' } : {}) }
  const question = { key, query, body, timeoutMs: wait.timeoutMs }
  const done =
    scope.kind === 'own'
      ? await client.ask('setOwnKey', question)
      : await client.ask('setSharedKey', { param: scope.map, ...question })
  const text = () => print.talk(`set ${visible(key)}${ackText(done)}`)
  print.answer({ kind: done.kind, body: done, names: [key], text })
  if (note !== undefined) print.talk(note)
  return exitOfAcks(done)
}

function ttlOf({ flags }: CommandContext): number | undefined {
  const text = textFlag(flags, 'ttl')
  if (text === undefined) return undefined
  const ttlMs = durationMs(text)
  if (ttlMs !== undefined && ttlMs > 0 && ttlMs <= KEY_TTL_MS_MAX) return ttlMs
  const message = `--ttl: a duration such as 30s or 2h, up to a year, expected, got ${visible(text)}`
  throw new CommandError(exits.usage, message)
}

async function givenValue(context: CommandContext): Promise<Uint8Array> {
  const { flags, io, signal } = context
  const given = context.arguments[1]
  const file = textFlag(flags, 'file')
  if ((given === undefined) === (file === undefined)) {
    const example = 'for example: hearsay kv set limit 100'
    throw new CommandError(exits.usage, 'exactly one of a value, - and --file expected', example)
  }
  if (file !== undefined && file !== '-') return checkSize(bytesOfFile(file))
  if (given !== undefined && given !== '-') return checkSize(bytesOfWord(given))
  return checkSize(await io.readInput({ bytesMax: VALUE_BYTES_MAX, signal }))
}

/** Rejects an argument that is not UTF-8: its original bytes are lost before this code runs. */
function bytesOfWord(word: string): Uint8Array {
  if (!word.includes('\ufffd')) return Buffer.from(word, 'utf8')
  const message = 'the value has characters that cannot be passed on a command line'
  throw new CommandError(exits.usage, message, 'pass it with --file, or with - from a pipe')
}

function bytesOfFile(file: string): Uint8Array | undefined {
  try {
    return readSmallBytes(file, VALUE_BYTES_MAX)
  } catch (error) {
    const code = codeOf(error)
    const reason = REASON_BY_CODE.get(code) ?? code
    const message = `--file: ${visible(file, 200)} cannot be read: ${reason}`
    throw new CommandError(
      exits.failed,
      message,
      'give the path of a file of at most 64 KiB',
      error,
    )
  }
}

const REASON_BY_CODE = new Map([
  ['ENOENT', 'the file does not exist'],
  ['EISDIR', 'it is a folder'],
  ['EACCES', 'this user has no permission to read it'],
  ['EPERM', 'this user has no permission to read it'],
])

function checkSize(value: Uint8Array | undefined): Uint8Array {
  if (value !== undefined && value.length <= VALUE_BYTES_MAX) return value
  const message = `the value is larger than ${VALUE_BYTES_MAX} bytes`
  throw new CommandError(
    exits.failed,
    message,
    'store the data elsewhere and a reference to it here',
  )
}

const JSON_HINT = `a JSON string needs quotes, such as '"on"'; for plain text leave out --as json`

function checkType(value: Uint8Array, type: string | undefined): void {
  if (type === undefined || type === 'bytes') return
  if (!isUtf8(value))
    throw new CommandError(
      exits.usage,
      'the value is not valid UTF-8',
      'for binary data leave out --as',
    )
  if (type === 'text') return
  try {
    JSON.parse(Buffer.from(value).toString('utf8'))
  } catch (error) {
    const reason = error instanceof Error ? visible(error.message, 200) : ''
    throw new CommandError(exits.usage, `the value is not valid JSON: ${reason}`, JSON_HINT, error)
  }
}
