// Lists the running agents of this user. Each has an entry {name, url, pid} and a token file in the
// user's state folder, both of mode 0600. Commands remove the entries of ended processes. Machines
// and containers may share the folder, so entries from another process table are left alone.

import { lstatSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as v from 'valibot'
import { ofProcess } from '../../host/base/copies.ts'
import { makeFolders } from '../../node/folders.ts'
import { isSameBoot, macBootMs, processTable } from '../../node/machine.ts'
import { codeOf } from '../contract.ts'
import { readSecretFile, writeSecretFile } from './secret-file.ts'

const entrySchema = v.object({
  name: v.string(),
  url: v.pipe(v.string(), v.startsWith('http://')),
  pid: v.pipe(v.number(), v.integer(), v.minValue(1)),
  startedMs: v.number(),
  /** The process table that `pid` belongs to. */
  table: v.string(),
  /** Identifies a Mac whose `table` has changed with its host name. */
  bootMs: v.optional(v.number()),
})

/** One running agent of this user. */
export interface AgentEntry extends v.InferOutput<typeof entrySchema> {
  readonly tokenFile: string
}

export interface NewEntry {
  readonly name: string
  readonly url: string
  readonly pid: number
  readonly startedMs: number
  readonly token: string
}

/** Writes an agent's entry and token; returns a function that removes them. */
export function enterAgent(folder: string, entry: NewEntry): () => void {
  const agents = join(folder, 'agents')
  makeFolders(agents)
  refuseForeign(agents)
  const { token, ...rest } = { ...entry, table: processTable(), bootMs: macBootMs() }
  const id = freeId(agents, entry.pid)
  // Write the token first, since a command may read it as soon as the entry exists.
  writeSecretFile(tokenPath(agents, id), `${token}\n`)
  writeSecretFile(entryPath(agents, id), `${JSON.stringify(rest)}\n`)
  return () => {
    removeFilesOf(agents, id)
    entered.delete(entryPath(agents, id))
  }
}

/** Entries of this process: an application may serve several nodes. */
const entered = ofProcess('entries of agents', () => new Set<string>())

function freeId(agents: string, pid: number): string {
  let id = String(pid)
  const isTaken = () => entered.has(entryPath(agents, id)) || isForeignEntry(agents, id)
  for (let count = 2; isTaken(); count++) id = `${pid}-${count}`
  entered.add(entryPath(agents, id))
  return id
}

/** Tells whether an entry belongs to another process table, such as that of another container. */
function isForeignEntry(agents: string, id: string): boolean {
  const text = textOf(entryPath(agents, id), process.platform)
  const found = text === undefined ? undefined : parseEntry(text, id)
  return found !== undefined && found.table !== processTable()
}

/** Refuses a folder or link of another user, who may have made it first among temporary files. */
function refuseForeign(folder: string): void {
  const ours = process.getuid?.()
  for (const path of [dirname(folder), folder]) {
    const found = lstatSync(path)
    if (ours === undefined || found.uid === ours || ours === 0) continue
    const what = found.isSymbolicLink() ? 'is a link that' : 'is a folder that'
    throw new Error(`${path} ${what} belongs to user ${found.uid}, not to user ${ours}`)
  }
}

/** Returns the running agents, first-started first; by name if they started at the same time. */
export function runningAgents(
  folder: string,
  platform: NodeJS.Platform,
  isRunning: (pid: number) => boolean = processExists,
): readonly AgentEntry[] {
  const agents = join(folder, 'agents')
  const entries: AgentEntry[] = []
  const here = processTable()
  for (const file of filesOf(agents)) {
    const [, id, pid] = /^((\d+)(?:-\d+)?)\.json$/.exec(file) ?? []
    const text = id === undefined ? undefined : textOf(entryPath(agents, id), platform)
    if (id === undefined || text === undefined) continue
    const entry = parseEntry(text, id)
    if (entry !== undefined && entry.table !== here && !isSameBoot(entry.bootMs)) continue
    if (entry !== undefined && isRunning(Number(pid))) {
      entries.push({ ...entry, tokenFile: tokenPath(agents, id) })
    } else if (entry === undefined || entry.table === here) removeFilesOf(agents, id)
  }
  return entries.sort((a, b) => a.startedMs - b.startedMs || (a.name < b.name ? -1 : 1))
}

function filesOf(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    // The folder is missing or belongs to another user, so it lists no agent of this user.
    return []
  }
}

/** Reads the token of an entry. Throws if the file is gone or others can change it. */
export function readToken(file: string, platform: NodeJS.Platform): string {
  return readSecretFile(file, platform, { plain: true }).trim()
}

/** Reads an entry; undefined if others could have written it, since its URL receives the token. */
function textOf(path: string, platform: NodeJS.Platform): string | undefined {
  try {
    return readSecretFile(path, platform, { plain: true })
  } catch {
    return undefined
  }
}

/** Parses an entry; undefined if it is invalid or of another process. */
function parseEntry(text: string, id: string): v.InferOutput<typeof entrySchema> | undefined {
  try {
    const parsed: unknown = JSON.parse(text)
    const result = v.safeParse(entrySchema, parsed)
    const isWhole = result.success && result.output.pid === Number.parseInt(id, 10)
    return isWhole ? result.output : undefined
  } catch {
    return undefined
  }
}

/** Deletes the files of an entry. Files that cannot be deleted do no harm: they are not read. */
function removeFilesOf(agents: string, id: string): void {
  for (const path of [entryPath(agents, id), tokenPath(agents, id)]) {
    try {
      rmSync(path, { force: true })
    } catch {
      // A folder has that name, or this user may not delete the file.
    }
  }
}

function entryPath(agents: string, id: string): string {
  return join(agents, `${id}.json`)
}

function tokenPath(agents: string, id: string): string {
  return join(agents, `${id}.token`)
}

function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    // EPERM means that the process runs as another user, so it does exist.
    return codeOf(error) === 'EPERM'
  }
}
