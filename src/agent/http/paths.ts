// Explains why no route takes a path, so that the caller sees the mistake: an empty name, another
// method, or a percent escape that is not UTF-8. This file returns refusals, and app.ts sends them.

import { type Refusal, refuse } from './guard.ts'
import type { Route } from './route.ts'

/** The words for a path parameter in error messages; `the name` for all others. */
const WORD_BY_PARAM = new Map([
  ['map', 'the name of the map'],
  ['node', 'the name of the member'],
])

/** The answer to a browser that opens the address of an agent without pages. */
export const NO_PAGES = refuse(
  404,
  'not-found',
  'the dashboard is off; start the agent with --ui, or use the API under /v1/',
)

/** Refuses a URL with an invalid percent escape, which would stay in the name undecoded. */
export function escapeProblem(url: string): Refusal | undefined {
  const { pathname, search } = new URL(url)
  const wrong = [pathname, search].find((part) => !isDecodable(part))
  if (wrong === undefined) return undefined
  const where = wrong === pathname ? 'path' : 'query'
  const message = `the ${where} has a percent escape that is not valid UTF-8; write a literal % as %25`
  return refuse(400, 'bad-request', message)
}

function isDecodable(text: string): boolean {
  try {
    decodeURIComponent(text)
    return true
  } catch {
    return false
  }
}

/** Builds the refusal of a request that no route takes. */
export function strayRefusal(
  routes: readonly Pick<Route, 'method' | 'path'>[],
  method: string,
  url: string,
): Refusal {
  const parts = new URL(url).pathname.split('/')
  const near = routes.filter(({ path }) => isNear(path.split('/'), parts))
  const [first] = near
  if (first === undefined) return refuse(404, 'not-found', strayText(routes, parts))
  const empty = first.path.split('/').find((word, at) => word.startsWith(':') && parts[at] === '')
  if (empty !== undefined) {
    const what = first.path.startsWith('/v1/state/sets/:name/:key') ? 'the element' : 'the key'
    const word = empty === ':key' ? what : WORD_BY_PARAM.get(empty.slice(1))
    const message = `${word ?? 'the name'} is empty; it needs at least one character`
    return refuse(400, 'bad-request', message)
  }
  const methods = near.map((route) => route.method).join(', ')
  const message = `${method} is not supported by this path; use ${methods}`
  return { ...refuse(405, 'bad-method', message), allow: methods }
}

/** Suggests %2F if the path is too long, since a name may contain a slash. */
function strayText(routes: readonly Pick<Route, 'path'>[], parts: readonly string[]): string {
  const hasSlash = routes.some(({ path }) => {
    const words = path.split('/')
    const isOpen = words.at(-1)?.startsWith(':') === true
    return isOpen && words.length < parts.length && isNear(words, parts.slice(0, words.length))
  })
  return hasSlash ? 'no such route; write a / in a name as %2F' : 'no such route'
}

/** Tells whether a path has the form of a route, even if names in it are empty. */
function isNear(route: readonly string[], parts: readonly string[]): boolean {
  return (
    route.length === parts.length &&
    route.every((word, at) => word.startsWith(':') || word === parts[at])
  )
}
