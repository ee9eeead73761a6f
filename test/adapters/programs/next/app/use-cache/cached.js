// A cached value with a tag.

import { cacheLife, cacheTag } from 'next/cache'
import { read } from '../../read.js'

export async function cached(tag) {
  'use cache'
  cacheLife('hours')
  cacheTag(tag)
  return read()
}
