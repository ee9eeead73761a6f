// Records the life of a node as lines of JSON: a head with options and seed, then every input with
// its time, followed by the status changes ("turns") that it caused. In a core with the same
// options and seed, the inputs must cause the same changes again. Keys are left out, because a
// recording may be given to others; a replay needs them separately.

import { DATE_MS_MAX } from '../core/base/limits.ts'
import {
  Address,
  type Config,
  type CoreOptions,
  type Machine,
  type Millis,
  makeConfig,
  type Reads,
  type Turn,
  turnsOf,
  withStep,
} from '../core/index.ts'
import { jsonOf, parseJson, type Recorded, recordedLine } from './recorder.ts'

/** One line after the head. */
export type RecordedStep = Recorded | { readonly now: Millis; readonly turn: Turn }

export interface RecordingHead {
  /** The seed of the core's random choices. */
  readonly seed: number
  /** The number of encryption keys. A replay needs them again. */
  readonly keys: number
  /** The key was the user's automatic one, which a replay finds itself. */
  readonly hasAutomaticKey?: boolean | undefined
  readonly options: CoreOptions
}

export interface Recording extends RecordingHead {
  readonly steps: readonly RecordedStep[]
  /**
   * The last line is incomplete, as after a crash. The last input and its changes were left out.
   */
  readonly isCut: boolean
}

export interface RecordingParts extends Pick<RecordingHead, 'hasAutomaticKey'> {
  readonly config: Config
  readonly seed: number
  /** Takes one line without its end. */
  readonly write: (line: string) => void
}

const FORMAT = 'hearsay recording 1'

type Fields = Readonly<Record<string, unknown>>

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null
const isText = (value: unknown) => typeof value === 'string'
const isCount = (value: unknown) => Number.isSafeInteger(value) && Number(value) >= 0
const isNumber = (value: unknown) => typeof value === 'number' && Number.isFinite(value)
const isBytes = (value: unknown) => value instanceof Uint8Array
const isAddress = (value: unknown) => value instanceof Address
const isCommand = (value: unknown) => isObject(value) && isText(value.kind)

/** The required fields of each kind of input. Commands are checked further by the core. */
const INPUT_PARTS: Readonly<Record<string, Readonly<Record<string, (value: unknown) => boolean>>>> =
  {
    packet: { from: isAddress, bytes: isBytes },
    opened: { stream: isCount, peer: isAddress },
    received: { stream: isCount, bytes: isBytes },
    closed: { stream: isCount, reason: isText },
    sendFailed: { to: isAddress, reason: isText },
    command: { id: isCount, command: isCommand },
    wall: { offsetMs: isNumber },
    tick: {},
  }

/** The configuration of a core that is recorded: the same, with its status changes reported. */
export function recordable(config: Config): Config {
  return Object.freeze({ ...config, trace: true })
}

/** Returns `machine` with every input and every status change written down. */
export function recorded(machine: Machine & Reads, parts: RecordingParts): Machine & Reads {
  const { config, seed, write, hasAutomaticKey } = parts
  const { keyring, ...options } = config
  write(jsonOf({ format: FORMAT, seed, keys: keyring.length, hasAutomaticKey, options }))
  return withStep(machine, (now, input) => {
    write(recordedLine({ now, input }))
    const effects = machine.step(now, input)
    for (const turn of turnsOf(effects)) write(jsonOf({ now, turn }))
    return effects
  })
}

/**
 * Reads a recording. An incomplete last line, as after a crash, is left out. For any other invalid
 * text, throws a plain error that describes the problem.
 */
export function parseRecording(text: string): Recording {
  const [first = '', ...rest] = text.split('\n')
  const head = headOf(first)
  // After the last line end there is nothing, or an incomplete line.
  const steps = rest.slice(0, -1).map((line, index) => stepOf(line, index + 2))
  const isCut = rest.at(-1) !== ''
  return { ...head, steps: isCut ? withoutLastInput(steps) : steps, isCut }
}

/** Whether a line is the head of a recording. Checked before more is read. */
export function isRecordingHead(line: string): boolean {
  try {
    const head = parseJson(line)
    return isObject(head) && head.format === FORMAT
  } catch {
    return false
  }
}

/** Status changes follow their input, so some of the last input may be missing. */
function withoutLastInput(steps: readonly RecordedStep[]): readonly RecordedStep[] {
  const last = steps.findLastIndex((step) => 'input' in step)
  return steps.slice(0, Math.max(0, last))
}

/** The configuration for a replay. Throws if the node had keys and none are given. */
export function configOf(recording: Recording, keyring: readonly Uint8Array[]): Config {
  if (recording.keys > 0 && keyring.length === 0) {
    throw new Error(
      `the recording does not contain the encryption keys of the node (${recording.keys}): pass them to the replay`,
    )
  }
  return makeConfig({ ...recording.options, keyring, trace: true })
}

function headOf(line: string): RecordingHead {
  const head = parsed(line, 1)
  if (!isObject(head) || head.format !== FORMAT) throw notOurs()
  const { seed, keys, options } = head
  if (!isCount(seed) || !isCount(keys) || !isObject(options)) {
    throw new Error('line 1 has no seed, number of keys or options')
  }
  return head as unknown as RecordingHead
}

function stepOf(line: string, number: number): RecordedStep {
  const step = parsed(line, number)
  const problem = isObject(step) ? stepProblem(step) : 'is neither an input nor a status change'
  if (problem !== undefined) throw new Error(`line ${number} ${problem}`)
  return step as RecordedStep
}

function stepProblem({ now, input, turn }: Fields): string | undefined {
  if (typeof now !== 'number' || Math.abs(now) > DATE_MS_MAX) return 'has an invalid time'
  if (input !== undefined) return isInput(input) ? undefined : 'has an invalid input'
  if (turn === undefined) return 'is neither an input nor a status change'
  return isTurn(turn) ? undefined : 'has an invalid status change'
}

function isInput(input: unknown): boolean {
  if (!isObject(input)) return false
  const kind = String(input.kind)
  if (!Object.hasOwn(INPUT_PARTS, kind)) return false
  return Object.entries(INPUT_PARTS[kind] ?? {}).every(([key, is]) => is(input[key]))
}

function isTurn(turn: unknown): boolean {
  if (!isObject(turn) || turn.kind !== 'transition' || !isCount(turn.incarnation)) return false
  return [turn.subject, turn.from, turn.to, turn.cause].every(isText)
}

function parsed(line: string, number: number): unknown {
  try {
    return parseJson(line)
  } catch (cause) {
    if (number === 1) throw notOurs()
    throw new Error(`line ${number} is not JSON`, { cause })
  }
}

function notOurs(): Error {
  return new Error(`not a recording: the first line does not have the format "${FORMAT}"`)
}
