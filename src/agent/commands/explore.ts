// `hearsay explore`: serves the explorer to browsers of this machine until it is stopped.

import { PORT_MAX } from '../../core/base/limits.ts'
import { type CommandContext, type RunCommand, textFlag } from '../command.ts'
import { CommandError, exits } from '../contract.ts'
import { readPages } from '../http/pages.ts'
import { visible } from '../terminal/text.ts'
import { openBrowser } from '../web/open-browser.ts'
import { type PageServer, servePages } from '../web/page-server.ts'

const HOST = '127.0.0.1'
const FIRST_PORT = 7990

export const explore: RunCommand = async (context) => {
  const server = await start(context)
  const { print, flags } = context
  const { url } = server
  print.answer({ kind: 'Explorer', body: { url }, names: [url], text: () => print.line(url) })
  if (flags.open === true) await open(context, url)
  else print.talk('open this address in a browser; Ctrl-C stops the server')
  await untilStopped(context)
  await server.close()
  return exits.done
}

async function start({ parts, flags }: CommandContext): Promise<PageServer> {
  const pages = parts.pagesUrl === undefined ? new Map() : readPages(parts.pagesUrl)
  if (!pages.has('/')) {
    const next = 'in a clone of the repository run: npm run build'
    throw new CommandError(exits.failed, 'the files of the web pages are missing', next)
  }
  const text = textFlag(flags, 'port')
  const port = text === undefined ? FIRST_PORT : portOf(text)
  try {
    return await servePages({ pages, host: HOST, port, fallForward: text === undefined })
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    const next = 'give another --port, or leave it out to use the next free port'
    throw new CommandError(exits.failed, `port ${port} cannot be used: ${reason}`, next)
  }
}

function portOf(text: string): number {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN
  if (port <= PORT_MAX) return port
  const message = `--port: a number from 0 to ${PORT_MAX} expected, got ${visible(text)}`
  throw new CommandError(exits.usage, message, 'for example: hearsay explore --port 8080')
}

async function open({ print, io }: CommandContext, url: string): Promise<void> {
  const problem = await openBrowser(io.platform, url)
  if (problem !== undefined) print.talk(`no browser could be opened (${problem}); go to ${url}`)
}

/** Resolves on Ctrl-C, SIGTERM, or when a given `--timeout` is over. */
async function untilStopped({ io, untilTimeout }: CommandContext): Promise<void> {
  await new Promise<void>((resolve) => {
    const unlisten: (() => void)[] = []
    const stop = (): void => {
      for (const end of unlisten) end()
      resolve()
    }
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
      unlisten.push(io.onSignal(signal, stop))
    }
    untilTimeout()?.addEventListener('abort', stop, { once: true })
  })
}
