// A page with a tagged value in the cache that `fetch` also uses.

import { unstable_cache } from 'next/cache'
import { read } from '../../read.js'

const cached = unstable_cache(async () => read(), [], { tags: ['tagged'] })

export default async () => await cached()
