// A page that is made for each request, with a cached value in it.

import { connection } from 'next/server'
import { createElement, Suspense } from 'react'
import { cached } from '../cached.js'

async function Value() {
  await connection()
  return await cached('dynamic')
}

export default () => createElement(Suspense, {}, createElement(Value))
