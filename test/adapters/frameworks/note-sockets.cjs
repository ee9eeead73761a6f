// Preloaded into each process and thread. Notes their UDP sockets in a file, since each node opens one.

const { subscribe } = require('node:diagnostics_channel')
const { appendFileSync } = require('node:fs')

subscribe('udp.socket', () => appendFileSync(process.env.SOCKETS, `${process.argv.join(' ')}\n`))
