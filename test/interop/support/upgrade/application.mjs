// One process of an application on a given build: node application.mjs DIST TERMS. It starts its nodes,
// adds a workload, and then answers the calls that it reads as JSON lines.

import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'

const [, , dist, text] = process.argv
const terms = JSON.parse(text)
const load = (file) => import(pathToFileURL(`${dist}/${file}.js`).href)
const { createNode } = await load('index')

const errors = []
const noteError = (error) => errors.push(String(error))
const loops = []
let isServing = true

/** A busy process pauses up to eight times as long, so the calls do not overload a slow machine. */
async function pause(ms) {
  for (let pauses = 0; pauses < 8 && isServing; pauses++) {
    const before = performance.eventLoopUtilization()
    await sleep(ms)
    if (performance.eventLoopUtilization(before).utilization < 0.4) return
  }
}

async function loop(call, pauseMs) {
  for (let turn = 0; isServing; turn++) {
    await call(turn).catch(noteError)
    await pause(pauseMs)
  }
}

const repeat = (call, pauseMs) => void loops.push(loop(call, pauseMs))
const { start } = await import(`./${terms.workload}.mjs`)
const workload = await start({ ...terms, createNode, load, noteError, repeat })
const { nodes, journal } = workload

const calls = {
  ...workload.calls,
  sizes: () =>
    nodes.flatMap((one) => [one.members({ status: 'alive' }).length, one.owners('', 100).length]),
  stopServing: async () => {
    isServing = false
    workload.stop?.()
    await Promise.all(loops)
  },
  leave: async () => void (await Promise.all(nodes.map((one) => one.leave()))),
  metrics: () => nodes[0].metrics(),
  journal: () => ({ ...journal, errors }),
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, call, given } = JSON.parse(line)
  try {
    console.log(JSON.stringify({ id, result: (await calls[call](...given)) ?? null }))
  } catch (error) {
    console.log(JSON.stringify({ id, error: String(error) }))
  }
}
