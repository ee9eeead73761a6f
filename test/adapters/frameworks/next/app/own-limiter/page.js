// Next.js gives pages their own copy of hearsay. A limiter of that copy must read the same counts.

import { flexibleLimiter } from 'hearsay/limits/flexible'
import { cluster } from '../../cluster.js'

export default async function Page({ searchParams }) {
  const { user } = await searchParams
  const { node } = await cluster()
  const logins = flexibleLimiter(node, { keyPrefix: 'login', points: 5, duration: 3600 })
  return `[[${(await logins.get(user))?.consumedPoints ?? 0}]]`
}
