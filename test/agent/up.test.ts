// Tests `hearsay up` with agents in this process and fake nodes: its steps, their limits, and that
// no process is left. Large clusters have real nodes, and workers in this process.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type {
  MemberProcess,
  ReadyMessage,
  SpawnMember,
  WorkerProcess,
} from '../../src/agent/command.ts'
import type { Exit } from '../../src/agent/contract.ts'
import { checkCapacity } from '../../src/agent/demo/large/capacity.ts'
import { answer, type Call, NodeGroup } from '../../src/agent/demo/large/node-group.ts'
import { run } from '../../src/agent/run.ts'
import { realClock } from '../../src/host/base/clock.ts'
import { createNode, HearsayError, type NodeOptions } from '../../src/index.ts'
import { stateIn } from '../systems.ts'
import { FakeWorld } from './support/fake-world.ts'
import { inFolder, partsOf, Terminal } from './support/terminal.ts'

class Troupe {
  readonly world = new FakeWorld()
  readonly running = new Set<string>()
  readonly #folder: string
  #nextPid = 1_000_000

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Runs `hearsay agent …` in this process, as if it were one of its own. */
  readonly spawn: SpawnMember = (words) => {
    const name = words[words.indexOf('--name') + 1] ?? ''
    const terminal = new Terminal(this.world, { env: stateIn(this.#folder) })
    let tell: (message: ReadyMessage | undefined) => void = () => undefined
    const ready = new Promise<ReadyMessage | undefined>((resolve) => {
      tell = resolve
    })
    let isStopped = false
    let hangUp: () => void = () => undefined
    const stop = () => {
      isStopped = true
      hangUp()
    }
    const onStop = (listener: () => void) => {
      hangUp = listener
      if (isStopped) listener()
    }
    const parts = { ...partsOf(this.world), parent: { send: tell, onStop } }
    this.running.add(name)
    const ended = run([...words, '--http', '127.0.0.1:0'], terminal.io, parts)
    const exited = ended.then((exit) => this.#gone(name, exit, tell))
    const pid = this.#nextPid
    this.#nextPid += 1
    const process: MemberProcess = {
      pid,
      ready,
      exited,
      lastWords: () => terminal.err,
      stop,
      kill: () => {
        this.world.crash(name)
        stop()
      },
    }
    return process
  }

  #gone(name: string, _exit: Exit, tell: (message: undefined) => void): void {
    this.running.delete(name)
    tell(undefined)
  }
}

async function play(words: string, change: (troupe: Troupe) => void = () => undefined) {
  return await inFolder(async (folder) => {
    const troupe = new Troupe(folder)
    change(troupe)
    const terminal = new Terminal(troupe.world, { env: stateIn(folder) })
    const parts = { ...partsOf(troupe.world), spawnMember: troupe.spawn }
    const exit = await run(words.split(' '), terminal.io, parts)
    return { exit, out: terminal.out, err: terminal.err, left: [...troupe.running] }
  })
}

test('the demonstration has five steps, each with its time and limit, and leaves no process behind', async () => {
  const { exit, out, left } = await play('up 3 --once')
  expect(out).toContain('✓ all members see each other after')
  expect(out).toContain('✓ all members received it after')
  expect(out).toContain('was the first to suspect it')
  expect(out).toContain('✓ all other members detected it after')
  expect(out).toContain('✓ all members see it alive again after')
  expect(out.trimEnd().split('\n').at(-1)).toBe('✓ 5 of 5 steps within the limit')
  expect(exit).toBe(0)
  expect(left).toEqual([])
})

test('the step with the evidence names the command that prints it', async () => {
  const { out } = await play('up 3 --once')
  const [, accuser] = /(\w+) was the first to suspect it/.exec(out) ?? []
  // The first of the agents is asked anyway: it was started first.
  const where = accuser === 'ann' ? '' : ` --addr ${accuser}`
  expect(out).toContain(`4  Why? (hearsay why cat${where})`)
})

/** Names and figures differ from run to run; how many blanks stand between them, too. */
function masked(text: string): string {
  return (
    text
      .replace(/\b(ann|bob|cat|dan|eve)\b/g, 'X')
      .replace(/\d[\d.:]*( ?(ms|s)\b)?/g, '#')
      .replace(/ --addr X/g, '')
      // When it was, in hours of today or with a date.
      .replace(/since .*incarnation #/g, 'since')
      .replace(/\s+/g, ' ')
  )
}

test('the picture in the README matches the current output', async () => {
  const file = new URL('../../docs/terminal.svg', import.meta.url)
  const fragments = [...readFileSync(file, 'utf8').matchAll(/<text[^>]*>([^<]*)</g)]
  const shown = fragments.map(([, text = '']) => text.replaceAll('&gt;', '>').trim())
  const { out } = await play('up 5 --once')
  const told = masked(out)
  // Only the evidence, which follows times of day, differs between runs.
  const evidence = shown.findIndex((text) => /^\d\d:\d\d:\d\d\.\d{3}$/.test(text))
  const verdict = shown.findIndex((text) => text.startsWith('answered in'))
  expect(evidence).toBeGreaterThan(0)
  expect(verdict).toBeGreaterThan(evidence)
  const frame = [...shown.slice(1, evidence), ...shown.slice(verdict)]
  expect(frame.map(masked).filter((text) => !told.includes(text))).toEqual([])
})

test('as ndjson each step is an object', async () => {
  const { out } = await play('up 2 --once -o ndjson')
  const items = out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(items.map((one) => one.step ?? one.kind)).toEqual([
    'join',
    'rumor',
    'failure',
    'why',
    'return',
    'Summary',
  ])
  for (const one of items) expect(one).toMatchObject({ apiVersion: 'hearsay/v1', ok: true })
})

test('a single member has only one step', async () => {
  const { exit, out } = await play('up 1 --once')
  expect(out).toContain('One member starts')
  expect(out).toContain('✓ started after')
  expect(out).toContain('need at least two members: hearsay up 2')
  expect(out).not.toContain('each other')
  expect(out).toContain('✓ 1 of 1 step within the limit')
  expect(exit).toBe(0)
})

test('a failure without evidence counts as a failed step', async () => {
  const { exit, out } = await play('up 3 --once', ({ world }) => {
    const why = world.why.bind(world)
    world.why = (name, seenBy) => ({ ...why(name, seenBy), evidence: [] })
  })
  expect(out).toContain('✗ there is no evidence for the failure')
  expect(out).toContain('✗ 4 of 5 steps within the limit')
  expect(exit).toBe(1)
})

test('a member that cannot start ends the demonstration with its last output', async () => {
  const { exit, err, left } = await play('up 3 --once', ({ world }) => {
    const createNode = world.createNode
    world.createNode = async (options) => {
      if (options.name !== 'cat') return await createNode(options)
      throw new HearsayError('HEARSAY_BIND_FAILED', 'no port for cat')
    }
  })
  expect(exit).toBe(1)
  expect(err).toContain('cat did not start; its last output')
  expect(err).toContain('no port for cat')
  expect(left).toEqual([])
})

test('a port that was taken before the start is replaced by another one', async () => {
  const taken: string[] = []
  const { exit, out, left } = await play('up 3 --once', ({ world }) => {
    const createNode = world.createNode
    world.createNode = async (options) => {
      const bind = String(options.bind)
      if (taken.length < 2 && !taken.includes(bind)) {
        taken.push(bind)
        throw new HearsayError('HEARSAY_BIND_FAILED', `port of ${bind} is in use`)
      }
      return await createNode(options)
    }
  })
  expect(taken).toHaveLength(2)
  expect(out).toContain('✓ 5 of 5 steps within the limit')
  expect([exit, left]).toEqual([0, []])
})

test('--timeout ends the demonstration with exit code 5, and leaves no process behind', async () => {
  const { exit, err, left } = await play('up 3 --once --timeout 1ms')
  expect(exit).toBe(5)
  expect(err).toContain('the demonstration did not end within 1ms')
  expect(left).toEqual([])
})

test.each(['SIGINT', 'SIGTERM'] as const)(
  '%s in the middle of --once is exit 130 and said, as no step can be vouched for',
  async (signal) => {
    await inFolder(async (folder) => {
      const troupe = new Troupe(folder)
      const terminal = new Terminal(troupe.world, { env: stateIn(folder) })
      const parts = { ...partsOf(troupe.world), spawnMember: troupe.spawn }
      const ended = run(['up', '3', '--once'], terminal.io, parts)
      await terminal.until(({ out }) => out.includes('all members see each other'))
      terminal.signal(signal)
      expect(await ended).toBe(130)
      expect(terminal.err).toContain('stopped before the end of the demonstration')
      expect(troupe.running.size).toBe(0)
    })
  },
)

test('Ctrl-C without --once stops all members and exits with 0', async () => {
  await inFolder(async (folder) => {
    const troupe = new Troupe(folder)
    const terminal = new Terminal(troupe.world, { env: stateIn(folder) })
    const parts = { ...partsOf(troupe.world), spawnMember: troupe.spawn }
    const ended = run(['up', '2'], terminal.io, parts)
    await terminal.until(({ err }) => err.includes('Ctrl-C stops them all'))
    expect(troupe.running.size).toBe(2)
    terminal.signal('SIGINT')
    expect(await ended).toBe(0)
    expect(troupe.running.size).toBe(0)
  })
})

/** A worker whose nodes run in this process, with short probe intervals. */
function localWorker(running: Set<WorkerProcess>): WorkerProcess {
  const ended = new AbortController()
  const { signal } = ended
  const group = new NodeGroup((options) =>
    quickNode({ ...options, signal: AbortSignal.any([signal]) }),
  )
  const listeners: ((message: unknown) => void)[] = []
  const stop = () => {
    running.delete(worker)
    ended.abort()
  }
  const worker: WorkerProcess = {
    ...{ pid: 4711, ready: Promise.resolve(undefined), stop, kill: stop },
    exited: new Promise((resolve) => signal.addEventListener('abort', () => resolve())),
    lastWords: () => 'heap out of memory',
    onMessage: (listener) => void listeners.push(listener),
    send: async (call) => {
      const answered = await answer(group, call as Call)
      if (!signal.aborted) for (const listener of listeners) listener(answered)
    },
  }
  running.add(worker)
  return worker
}

const quickNode = (options: NodeOptions) =>
  createNode({ ...options, probeIntervalMs: 600, suspicionMult: 3 })

async function playLarge(meanwhile?: (terminal: Terminal, workers: Set<WorkerProcess>) => void) {
  return await inFolder(async (folder) => {
    const troupe = new Troupe(folder)
    Object.assign(troupe.world, { createNode: quickNode, clock: realClock().now })
    const workers = new Set<WorkerProcess>()
    const terminal = new Terminal(troupe.world, { env: stateIn(folder) })
    const parts = {
      ...partsOf(troupe.world),
      spawnMember: troupe.spawn,
      spawnWorker: () => localWorker(workers),
    }
    const ended = run(['up', '26', '--once'], terminal.io, parts)
    await terminal.until(({ out, err }) => out.includes('see each other') || err !== '')
    meanwhile?.(terminal, workers)
    const exit = await ended
    return { exit, out: terminal.out, err: terminal.err, left: troupe.running.size + workers.size }
  })
}

test('in a large cluster an event reaches all living members, also without its source and a tenth of them', async () => {
  const { out, left } = await playLarge()
  expect(out.match(/reached \d+ of \d+/g)).toEqual([
    'reached 25 of 25',
    'reached 25 of 25',
    'reached 25 of 25',
    'reached 22 of 22',
  ])
  expect(out).toMatch(/hops: median [1-9], at most [2-9]/)
  expect(out).toMatch(/the source +([4-9]|1\d) +25\n/)
  expect(out).toContain('all subscribers received it after')
  expect(out).toContain('all other members detected it after')
  expect(left).toBe(0)
})

test('a worker that dies ends the demonstration with its last output, and leaves no process behind', async () => {
  const { exit, err, left } = await playLarge((_, [worker]) => worker?.kill())
  expect(err).toMatch(/worker process 4711 has stopped; its last output:\s+heap out of memory/)
  expect([exit, left]).toEqual([1, 0])
})

test('Ctrl-C ends the workers too', async () => {
  const { exit, left } = await playLarge((terminal) => terminal.signal('SIGINT'))
  expect([exit, left]).toEqual([130, 0])
})

test.each([
  [{ memoryBytes: 1e9, files: 20_000 }, 'of memory, and 1.0 GB are free'],
  [{ memoryBytes: 8e9, files: 1024 }, 'open files in each process, and the limit is 1024'],
])('a size beyond %o is refused, and the largest one that fits is known', (free, reason) => {
  const fits = checkCapacity(26, free)
  expect(fits).toBeLessThan(1000)
  expect(checkCapacity(fits, free)).toBe(fits)
  expect(() => checkCapacity(fits + 1, free)).toThrow(reason)
})
