// `hearsay sim replay FILE`: feeds the inputs that `hearsay agent --record FILE` recorded to a core
// with the same options and seed, and compares the members' state changes with the recorded ones.

import { type Config, Core, Random } from '../../core/index.ts'
import { NONCE_BYTES } from '../../core/wire/index.ts'
import { configOf, parseRecording, type Recording } from '../../host/index.ts'
import { automaticKey } from '../../node/automatic-key.ts'
import { NodeCipher } from '../../node/index.ts'
import { type Replay, replay } from '../../sim/index.ts'
import { type CommandContext, type RunCommand, textFlag } from '../command.ts'
import { CommandError, type Exit, exits, reasonOf } from '../contract.ts'
import { readKeys } from '../settings/keys.ts'
import { readRecording } from '../sim/recording-text.ts'
import { visible } from '../terminal/text.ts'
import { durationText } from '../terminal/time.ts'

/** Exit 0 if the replay matches the recording, 1 if it differs, 2 if there is nothing to replay. */
export const simReplay: RunCommand = async (context) => {
  const [path = ''] = context.arguments
  const { recording, config } = await readIn(path, context)
  const core = new Core(config, {
    random: new Random(recording.seed),
    cipher: new NodeCipher(),
    // Nonces change the bytes that are sent, but not the state changes that are compared.
    nonce: () => new Uint8Array(NONCE_BYTES),
  })
  if (recording.isCut) {
    context.print.talk(
      `${visible(path)}: the file ends in the middle of an input, as after a crash; that input is ignored`,
    )
  }
  return tell(play(core, recording, path), config.name, context)
}

function play(core: Core, recording: Recording, path: string): Replay {
  try {
    return replay(core, core.config.name, recording.steps)
  } catch (error) {
    const hint = 'if the recording was not modified, this is an internal error: please report it'
    throw new CommandError(
      exits.usage,
      `${visible(path)}: ${visible(reasonOf(error))}`,
      hint,
      error,
    )
  }
}

async function readIn(
  path: string,
  context: CommandContext,
): Promise<{ readonly recording: Recording; readonly config: Config }> {
  try {
    const recording = parseRecording(readRecording(path))
    return { recording, config: configOf(recording, await keysOf(recording, context)) }
  } catch (error) {
    if (error instanceof CommandError) throw error
    const reason = reasonOf(error)
    const hint = reason.includes('keys') ? 'with --keyring-file' : undefined
    throw new CommandError(exits.usage, `${visible(path)}: ${reason}`, hint, error)
  }
}

async function keysOf(
  { hasAutomaticKey }: Recording,
  { flags, io }: CommandContext,
): Promise<readonly Uint8Array[]> {
  const file = textFlag(flags, 'keyringFile')
  if (file !== undefined)
    return readKeys(file, io.platform).map((key) => new Uint8Array(Buffer.from(key, 'base64')))
  const found = hasAutomaticKey ? await automaticKey() : undefined
  return found?.key ? [found.key] : []
}

function tell(done: Replay, name: string, { print, flags }: CommandContext): Exit {
  const { lines, ...figures } = done
  const { inputs, turns, spanMs, hash, difference } = figures
  print.answer({
    kind: 'Replay',
    body: { name, same: difference === undefined, ...figures },
    items: { kind: 'Turn', rows: lines.map((turn) => ({ turn })) },
    text: () => {
      if (flags.turns === true) for (const line of lines) print.line(visible(line))
      if (difference !== undefined) {
        print.line(`recorded  ${visible(difference.recorded)}`)
        print.line(`replayed  ${visible(difference.replayed)}`)
      }
      const verdict =
        difference === undefined ? 'the same as the recording' : 'different from the recording'
      const life = `${inputs} inputs in ${durationText(Math.round(spanMs))} of ${name}`
      print.line(`${life}: ${turns} turns, ${verdict} (${hash})`)
    },
  })
  return difference === undefined ? exits.done : exits.failed
}
