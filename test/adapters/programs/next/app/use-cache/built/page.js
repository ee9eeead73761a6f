// A page that is made at build time, with a cached value in it.

import { cached } from '../cached.js'

export default async () => await cached('built')
