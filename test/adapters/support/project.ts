// Where the tests find their programs and packages. With ADAPTERS=oldest the programs run below
// `oldest`, so they import the oldest supported versions, and the Redis packages from the folder above.

import { createRequire } from 'node:module'
import { dirname } from 'node:path'

export const IS_OLDEST = process.env.ADAPTERS === 'oldest'
export const NEWEST = dirname(import.meta.dirname)
export const PROJECT = IS_OLDEST ? `${NEWEST}/oldest/build` : NEWEST
export const load = createRequire(`${PROJECT}/`)
