// Revalidates a path or a tag.

import { revalidatePath, revalidateTag } from 'next/cache'

export function POST(request) {
  const { path, tag, profile } = Object.fromEntries(request.nextUrl.searchParams)
  if (path) revalidatePath(path)
  else revalidateTag(tag, profile ?? { expire: 0 })
  return new Response('done')
}
