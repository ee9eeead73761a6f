// Says how a file reaches the disk. `node --permission` refuses fsync, so files are opened in synchronous mode there.

import { constants } from 'node:fs'

export const CAN_FSYNC = process.permission === undefined

const { O_APPEND, O_CREAT, O_EXCL, O_SYNC = 0, O_WRONLY } = constants
const WRITE = O_WRONLY | O_CREAT | (CAN_FSYNC ? 0 : O_SYNC)

/** The flags `wx` and `a` of a file that will be synced. */
export const NEW_FILE = WRITE | O_EXCL
export const APPEND = WRITE | O_APPEND
