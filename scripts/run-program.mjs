// Builds and runs one program of programs.mjs, or lists them when no name is given.
//   node scripts/run-program.mjs bench|verify [NAME] [OPTION…]
// With SKIP_BUILD=1 it runs what was built before.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import './own-state.mjs'
import { programs } from './programs.mjs'

const [folder, name, ...options] = process.argv.slice(2)
const table = programs[folder]
const usage = [
  `usage: npm run ${folder} NAME -- [OPTION…]; --help lists the options of a name\n`,
  ...Object.entries(table).map(([one, { does }]) => `  ${one.padEnd(13)}${does}`),
].join('\n')

if ([undefined, '--help', '-h'].includes(name)) {
  console.log(usage)
} else if (!Object.hasOwn(table, name)) {
  console.error(`unknown name '${name}'\n${usage}`)
  process.exitCode = 2
} else {
  const { file = name, node = [], needsPages } = table[name]
  if (!process.env.SKIP_BUILD) {
    await run('node_modules/typescript/bin/tsc', '-b', 'src')
    if (needsPages) await run('scripts/build-web.mjs')
    await run('scripts/build-lib.mjs')
    await run('node_modules/typescript/bin/tsc', '-b', folder)
  }
  const path = file.endsWith('.mjs') ? `${folder}/${file}` : `build/${folder}/${file}.js`
  await run(...node, path, ...options)
}

/** Runs Node.js and passes signals on to it. If it fails, this process ends with its status. */
async function run(...args) {
  const child = spawn(process.execPath, args, { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal))
  const [status, signal] = await once(child, 'exit')
  if (status !== 0) process.exit(status ?? 128 + constants.signals[signal])
}
