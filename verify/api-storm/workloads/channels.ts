// Checks the rows of `channel.send`, `channel.sendAll` and the reliable `node.send`.

import type { Delivery } from 'hearsay'
import { KNOWN_MS } from '../outages.ts'
import { pick } from '../plan.ts'
import {
  areWorkers,
  type Call,
  causeOf,
  errorAt,
  type MakeWorkload,
  type Run,
  serves,
  type World,
} from '../world.ts'
import { Arrivals, drawSizes, textOf } from './arrivals.ts'
import { checkRefusals, optionsOf, TYPE } from './types.ts'

const ARRIVES_MS = 1000
/** A silent connection is given up after 5 s, and new ones are tried for 10 s. Timers and round trips add a little. */
const SETTLES_MS = 15_500

type Send = (from: Run, to: string, text: string, id: number) => Promise<unknown>

const SEND: Readonly<Record<string, Send>> = {
  'channel.send': ({ node }, to, text, id) => node.channel('c').send(to, text, optionsOf(id)),
  'channel.sendAll': ({ node }, _, text, id) => node.channel('c').sendAll(text, optionsOf(id)),
  send: ({ node }, to, text) => node.send(to, Buffer.from(text), { reliable: true }),
  'send without a listener': ({ node }, to, text) => node.channel('nobody').send(to, text),
}

export const channels: MakeWorkload = (world, random) => {
  const arrivals = new Arrivals(world)
  const sent: { call: Call<unknown>; to: string }[] = []
  return {
    start(run) {
      if (!serves(run)) return
      run.node.channel('c', TYPE).on((message) => arrivals.noteTyped(run, 'c', message))
      run.node.onMessage((bytes, _, from) => {
        arrivals.note(run, 'raw', { from, text: Buffer.from(bytes).toString() })
      })
    },
    act(run) {
      const to = pick(random, world.runs).name
      for (const size of drawSizes(world, random)) {
        const [what, send] = pick(random, Object.entries(SEND))
        sent.push({ to, call: world.call(run, what, (id) => send(run, to, textOf(id, size), id)) })
      }
    },
    check() {
      for (const { call, to } of sent) {
        checkSend(world, arrivals, call, to)
        checkSettling(world, call)
      }
    },
  }
}

function checkSend(world: World, arrivals: Arrivals, call: Call<unknown>, to: string): void {
  const isToAll = call.what === 'channel.sendAll'
  const taken = 'value' in call ? ((call.value as Delivery | undefined)?.taken ?? [to]) : []
  if (call.what !== 'send' || hasRawListener(world, to)) arrivals.checkTaken(call, taken)
  if (causeOf(call.error) === 'HEARSAY_QUEUE_FULL' && arrivals.of(call).length > 0) {
    world.report('overload', call, 'was refused, but arrived')
  }
  if (call.what === 'send without a listener' && causeOf(call.error) === 'no-listener') return
  const reached = [...taken, ...checkRefusals(world, call as Call<Delivery | undefined>, to)]
  for (const run of world.runs) {
    const isMeant = isToAll ? run.name !== call.run.name : run.name === to
    if (!isMeant || areWorkers(call.run, run) || !world.mustReach(call, run, 'message arrives'))
      continue
    const error = errorAt(call, run)
    if (arrivals.of(call).includes(run)) checkArrival(world, call, run, arrivals.timeOf(call, run))
    if (reached.includes(run.name) || (!serves(run) && causeOf(error) === 'no-listener')) continue
    world.report('recovers', call, `does not reach ${run.id}: ${error?.message}`)
  }
}

/** The receipt of a plain `send` says that it has arrived, also without a listener. */
function hasRawListener({ runs }: World, to: string): boolean {
  return runs.every((run) => run.name !== to || serves(run))
}

/** Whether a call waits neither for the join nor behind a relayed payload. */
function isDirect({ plan }: World, { run, atMs }: Call<unknown>): boolean {
  return plan.payloadCopies === undefined && run.startMs + KNOWN_MS < atMs
}

function checkArrival(world: World, call: Call<unknown>, run: Run, arrivedMs: number): void {
  if (isDirect(world, call) && world.isHealthy(call.atMs, arrivedMs, call.run, run))
    world.checkTime('message arrives in time', call, arrivedMs, ARRIVES_MS + world.slackMs)
}

/** Under loss and resets, a link makes slow progress, and has no time limit. */
function checkSettling(world: World, call: Call<unknown>): void {
  const { run, atMs, settledMs } = call
  const isSlow = world
    .outagesIn(atMs, settledMs)
    .some(({ kind }) => kind === 'loss' || kind === 'resets')
  if (isSlow || !isDirect(world, call) || run.stopMs <= settledMs || run.pausedUntilMs >= atMs)
    return
  world.checkTime('send settles in time', call, settledMs, SETTLES_MS + world.slackMs)
}
