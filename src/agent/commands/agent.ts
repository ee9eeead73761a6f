// `hearsay agent`: reads the settings, starts the agent, and passes on signals and the stop
// request of a parent process.

import type { NodeEvent } from '../../host/api/event-api.ts'
import type { StateFile } from '../../node/data-folder.ts'
import { withoutKeys } from '../../node/key-text.ts'
import { stateFolder } from '../../node/state-folder.ts'
import { type CommandContext, type Flags, listFlag, type RunCommand, textFlag } from '../command.ts'
import { CommandError, type Exit, exits } from '../contract.ts'
import { type DetectionTimes, detectionOf, detectionText } from '../detection.ts'
import { linkOf } from '../http/sessions.ts'
import { eventJson } from '../http/views.ts'
import { configRowsOf } from '../lifecycle/config-rows.ts'
import { RecordingFile } from '../lifecycle/recording-file.ts'
import { AgentLife } from '../lifecycle/run-agent.ts'
import { checkMachine, checkSettings } from '../lifecycle/start-checks.ts'
import { checkBackup, stateFileText } from '../lifecycle/state-file.ts'
import { type AgentLog, createLog, withoutMembers } from '../log.ts'
import { runningAgents } from '../settings/agent-entries.ts'
import { Mistakes } from '../settings/config-errors.ts'
import { optionRows } from '../settings/rows.ts'
import {
  gatherSettings,
  isOn,
  pairsOf,
  readSettings,
  type Settings,
  type SettingsSource,
  textOf,
} from '../settings/settings.ts'
import { eventLine } from '../terminal/event-line.ts'
import { asTyped, listed, pasted, plural, visible } from '../terminal/text.ts'
import { clockText } from '../terminal/time.ts'

/** Runs a member until it is asked to stop. */
export const agent: RunCommand = async (context) => {
  const { settings, stateFile } = await checkedSettings(context)
  const backup = textFlag(context.flags, 'checkBackup')
  if (backup !== undefined) return await checkBackup(backup, settings, context)
  if (context.flags.checkConfig === true) return printConfig(settings, stateFile, context)
  const voice = await openVoice(settings, context)
  const { format, log } = voice
  for (const { level, text } of settings.remarks) log[level]({}, text)
  const file = textFlag(context.flags, 'record')
  const recording = file === undefined ? undefined : new RecordingFile(file)
  try {
    const onEvent = eventWriter(voice, context)
    // Text output prints member changes as event lines already, so their log lines are left out.
    const nodeLog = format === 'text' ? withoutMembers(log) : log
    const record = recording?.write
    const life = await AgentLife.start({ context, settings, log, nodeLog, onEvent, record })
    const unlisten = listen(life, voice, context)
    announce(life, voice, context)
    const exit = await life.ended()
    for (const end of unlisten) end()
    return exit
  } finally {
    await recording?.close()
    await log.flush()
  }
}

/** The outputs of the agent: its log, and remarks for people. */
interface Voice {
  readonly format: 'text' | 'json'
  readonly log: AgentLog
  /** Writes a remark for people, unless `--quiet`. */
  readonly say: (line: string) => void
}

async function openVoice(settings: Settings, context: CommandContext): Promise<Voice> {
  const { io, print, flags } = context
  const format = logFormatOf(settings, context)
  const sink = await io.openLog()
  const log = createLog({ level: levelOf(settings, context), format, sink, paint: print.paintTalk })
  const talk = (line: string) => print.talk(line)
  // The log goes on after the disk was full; the stream of standard error ends at its first error.
  const write = flags.quiet === true ? () => undefined : log.say
  return { format, log, say: io.err.isTerminal ? talk : write }
}

/** Reads and checks the settings. Throws an error that lists every mistake. */
async function checkedSettings(context: CommandContext) {
  const { flags, io } = context
  const mistakes = new Mistakes()
  if (flags.key !== undefined) {
    const next = 'put a new key into HEARSAY_KEY, or into a file for --keyring-file'
    throw new CommandError(
      exits.usage,
      '--key is refused: all users of a machine can read its command lines',
      next,
    )
  }
  const settings = gatherSettings(sourceOf(context), mistakes)
  const start = { settings, platform: io.platform, record: textFlag(flags, 'record') }
  checkSettings(start, mistakes)
  // A normal start finds the faults of this machine itself; `--check-config` has to look for them.
  const stateFile = flags.checkConfig === true ? await checkMachine(start, mistakes) : undefined
  if (flags.checkConfig === true && flags.checkBackup !== undefined)
    mistakes.add('--check-config and --check-backup exclude each other', 'run one after the other')
  mistakes.throwIfAny()
  return { settings, stateFile }
}

function sourceOf({ flags, io }: CommandContext): SettingsSource {
  return {
    flags: givenFlags(flags),
    env: io.env,
    configFile: textFlag(flags, 'config') ?? io.env.HEARSAY_CONFIG,
    platform: io.platform,
  }
}

function givenFlags(flags: Flags): ReadonlyMap<string, readonly string[]> {
  const given = new Map<string, readonly string[]>()
  for (const { key, flag } of optionRows) {
    const attribute = flag
      .slice(2)
      .replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
    const value = flags[attribute]
    if (typeof value === 'boolean') given.set(key, [String(value)])
    else if (value !== undefined) given.set(key, listFlag(flags, attribute))
  }
  return given
}

function printConfig(
  settings: Settings,
  stateFile: StateFile | undefined,
  { print, flags }: CommandContext,
): Exit {
  const config = configRowsOf(settings)
  const { keyring, keysFrom, remarks } = settings
  const shown = config.filter((row) => row.origin !== 'default' || print.format === 'wide')
  print.answer({
    kind: 'Config',
    body: {
      config,
      keys: keyring.length,
      keysFrom,
      remarks: remarks.map(({ text }) => text),
      stateFile,
    },
    names: shown.map((row) => row.key),
    text: () => {
      const rows = shown.map((row) => [row.key, JSON.stringify(row.value), row.origin])
      if (rows.length > 0) print.table({ columns: ['OPTION', 'VALUE', 'FROM'], rows })
      for (const { text } of remarks) print.talk(`note: ${text}`)
      print.talk(keysText(settings))
      if (stateFile !== undefined) print.talk(stateFileText(stateFile))
      const file = textFlag(flags, 'config')
      print.talk(`${file === undefined ? 'the options are' : `${visible(file)} is`} valid`)
    },
  })
  return exits.done
}

/** Names the number and length of the keys, so that a user notices a misread one. */
function keysText({ byKey, keyring, keysFrom = '' }: Settings): string {
  if (isOn(byKey, 'plaintext')) return 'plaintext: gossip is not encrypted'
  if (keyring.length === 0) return 'no key: the agent stays on this machine, with the automatic key'
  const sizes = keyring.map((key) => Buffer.from(key, 'base64').length)
  return `${plural(keyring.length, 'key')} from ${visible(keysFrom)}, of ${listed(sizes.map(String))} bytes`
}

function logFormatOf({ byKey }: Settings, { io }: CommandContext): 'text' | 'json' {
  const given = textOf(byKey, 'logFormat')
  if (given === 'text' || given === 'json') return given
  return io.err.isTerminal ? 'text' : 'json'
}

function levelOf({ byKey }: Settings, { verbosity, flags }: CommandContext): string {
  const quiet = flags.quiet === true ? 'warn' : 'info'
  const asked = ['debug', 'trace'][Math.min(verbosity, 2) - 1]
  return asked ?? textOf(byKey, 'logLevel') ?? quiet
}

/** Returns the function that logs events: all of them as text, only user events as JSON. */
function eventWriter(
  { format, log, say }: Voice,
  { print, flags, io }: CommandContext,
): (event: NodeEvent, name: string) => void {
  if (flags.child === true) return () => undefined
  if (format === 'text') {
    // Without a terminal the lines go to the log, which gets no payload.
    return (event, name) =>
      say(eventLine(eventJson(event, name), print.paintTalk, io.err.isTerminal))
  }
  // The node logs member changes itself, so only user events are added here.
  return (event) => {
    if (event.kind !== 'user') return
    log.info({ name: event.name, id: event.id, from: event.from }, 'user event')
  }
}

function listen(
  life: AgentLife,
  { format, log, say }: Voice,
  context: CommandContext,
): readonly (() => void)[] {
  const { io, parts, flags } = context
  const isChild = flags.child === true
  let asked = false
  const stop = () => {
    if (asked) return life.hurry()
    asked = true
    const remark = 'leaving the cluster; send the signal again to exit immediately'
    if (format === 'text') say(remark)
    else log.info({}, remark)
    life.end('leave')
  }
  if (isChild) parts.parent?.onStop(() => life.end('close'))
  return [
    // Ctrl-C reaches the whole process group; a child waits for the stop request of its parent.
    io.onSignal('SIGINT', isChild ? () => undefined : stop),
    io.onSignal('SIGTERM', stop),
    // On a terminal SIGHUP means that the terminal has closed; a supervisor asks for a reload.
    io.onSignal('SIGHUP', io.err.isTerminal ? stop : () => reload(life, log, context)),
  ]
}

function reload(life: AgentLife, log: AgentLog, context: CommandContext): void {
  try {
    const settings = readSettings(sourceOf(context))
    log.setLevel(levelOf(settings, context))
    const tags = pairsOf(settings.byKey, 'tags') ?? {}
    life.node
      .setTags(tags)
      .then(() => log.info({ tags: Object.keys(tags).length }, 'reloaded tags and log level'))
      .catch((error: unknown) => log.error({ error: String(error) }, 'cannot set the new tags'))
  } catch (error) {
    const reason = withoutKeys(error instanceof CommandError ? error.message : String(error))
    log.error({ reason }, 'the new options are invalid; the old ones stay in effect')
  }
}

function announce(life: AgentLife, { format, log, say }: Voice, context: CommandContext): void {
  const { print, parts, flags, io } = context
  const { node, url, token } = life
  const { name, address } = node
  const started = { name, address, bound: node.bound, url, pid: process.pid }
  if (flags.child === true) parts.parent?.send({ kind: 'ready', name, address, url, token })
  else if (print.isJson) print.item('AgentStarted', started)
  if (flags.child === true) return
  if (format === 'json') log.info({ ...started, encrypted: life.isEncrypted }, 'started')
  else for (const line of startLines(life, context)) say(line)
  for (const { message, fix } of life.exposures) log.warn({ next: fix }, message)
  if (format === 'text') say(print.paintTalk('dim', `${clockText(io.nowMs())}  events:`))
}

function startLines(life: AgentLife, { print, flags, io }: CommandContext): readonly string[] {
  const { node, url } = life
  const paint = print.paintTalk
  const row = (name: string, text: string) => `  ${paint('dim', name.padEnd(8))} ${text}`
  const lines = [
    `${paint('bold', node.name)} is up at ${node.address}`,
    row(
      'http',
      url === ''
        ? 'off'
        : `${url}   try: ${asTyped(`hearsay members${addrFlag(life, io)}`, io.env)}`,
    ),
    row('crashes', crashesText(detectionOf(node.config(), 3))),
  ]
  // Without a terminal these lines go to the log, which must not contain the token.
  if (life.hasPages)
    lines.push(row('browser', io.err.isTerminal ? linkOf(url, life.token) : `${url}/`))
  if (flags.dev === true) lines.push(row('next', 'run the same command in a second terminal'))
  if (flags.dev === true && life.label === '')
    lines.push(
      row(
        '',
        'to join your own program instead, add its label and bind: --label shop --bind localhost',
      ),
    )
  return lines
}

/** Returns the `--addr` flag that commands need to reach this agent; empty for their default. */
function addrFlag({ node, url }: AgentLife, { env, platform }: CommandContext['io']): string {
  const [first] = runningAgents(stateFolder(env, platform), platform)
  return first === undefined || first.url === url ? '' : ` --addr ${pasted(node.name)}`
}

function crashesText(times: DetectionTimes): string {
  if (!Number.isFinite(times.usualMs)) return 'are not detected: --probe-interval is 0'
  return `are detected ${detectionText(times)} with three members`
}
