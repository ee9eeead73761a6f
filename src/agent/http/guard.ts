// Decides which requests the HTTP API accepts, before routing. The exact Host header protects
// against DNS rebinding; Origin, Sec-Fetch-Site and the content type keep web pages out; the token
// decides about the rest. This file only returns verdicts; server.ts and app.ts apply them.

import { createHash, timingSafeEqual } from 'node:crypto'
import { isIP } from 'node:net'
import { TokenBucket } from '../../core/base/token-bucket.ts'
import type { Scope } from './route.ts'

/** The answer to a refused request. */
export interface Refusal {
  readonly status: 400 | 401 | 403 | 404 | 405 | 406 | 408 | 409 | 413 | 415 | 421 | 429 | 503
  readonly code: string
  readonly message: string
  /** The methods that the route has, for the `Allow` header. */
  readonly allow?: string
}

export interface RequestHead {
  readonly method: string
  /** Names and values in turn, as received; duplicates kept. */
  readonly rawHeaders: readonly string[]
}

/** The accepted values of the Host header, in lower case. */
export type HostNames = Pick<ReadonlySet<string>, 'has'>

/** Returns the accepted Host values: the loopback names with our port, and configured names. */
export function allowedHosts(port: number, names: readonly string[]): ReadonlySet<string> {
  const own = ['127.0.0.1', 'localhost', '[::1]'].map((host) => `${host}:${port}`)
  const configured = names.flatMap((name) => {
    const lower = name.toLowerCase()
    return /:\d+$/.test(lower) ? [lower] : [lower, `${lower}:${port}`]
  })
  // A browser leaves the default port out.
  const bare = port === 80 ? ['127.0.0.1', 'localhost', '[::1]'] : []
  return new Set([...own, ...bare, ...configured])
}

/**
 * Also accepts every IP address, for servers that other machines reach: health probes and metric
 * scrapes send the address of the pod or of its host. This is safe, as DNS rebinding needs a name.
 */
export function orAnyAddress(names: HostNames): HostNames {
  return { has: (host) => names.has(host) || isIP(withoutPort(host)) !== 0 }
}

function withoutPort(host: string): string {
  const [, address = ''] = /^\[(.*)\](?::\d+)?$/.exec(host) ?? []
  return address.includes(':') ? address : host.replace(/:\d+$/, '')
}

/** Checks the head of a request; undefined accepts it. `schemes` are those of our own pages. */
export function judgeHead(
  head: RequestHead,
  hosts: HostNames,
  schemes: readonly string[] = ['http'],
): Refusal | undefined {
  const [host, ...moreHosts] = headerValues(head, 'host')
  if (host === undefined || moreHosts.length > 0 || !hosts.has(host.toLowerCase())) {
    return WRONG_HOST
  }
  for (const origin of headerValues(head, 'origin')) {
    if (!schemes.some((scheme) => origin.toLowerCase() === `${scheme}://${host.toLowerCase()}`)) {
      return refuse(403, 'cross-origin', 'requests from other origins are not allowed')
    }
  }
  for (const site of headerValues(head, 'sec-fetch-site')) {
    if (site !== 'same-origin' && site !== 'none') {
      return refuse(403, 'cross-site', 'requests from other sites are not allowed')
    }
  }
  return judgeMediaType(head) ?? judgeEncoding(head)
}

/**
 * Checks a request for a page, which contains no data of the cluster. Links from other sites may
 * lead to it, but the Host header must have one of our names.
 */
export function judgePage(
  { method, rawHeaders }: RequestHead,
  hosts: HostNames,
): Refusal | undefined {
  const [host, ...more] = headerValues({ method, rawHeaders }, 'host')
  if (host === undefined || more.length > 0 || !hosts.has(host.toLowerCase())) return WRONG_HOST
  if (method === 'GET' || method === 'HEAD') return undefined
  return { ...refuse(405, 'method', 'pages accept only GET and HEAD'), allow: 'GET, HEAD' }
}

const MAY_CHANGE: readonly string[] = ['POST', 'PUT', 'DELETE']
const JSON_TYPE = /^application\/json\s*(;\s*charset=(utf-8|"utf-8")\s*)?$/i
const VALUE_TYPE = /^(text\/plain\s*(;\s*charset=(utf-8|"utf-8")\s*)?|application\/octet-stream)$/i

/**
 * Keeps requests of foreign web pages out. An HTML form can send neither JSON nor PUT or DELETE.
 * A script must first ask with OPTIONS, which is refused. So PUT may have other types or none, and
 * DELETE may have none.
 */
function judgeMediaType({ method, rawHeaders }: RequestHead): Refusal | undefined {
  // Other methods change nothing: GET and HEAD read, and routing refuses the rest with 405.
  if (!MAY_CHANGE.includes(method)) return undefined
  const types = headerValues({ method, rawHeaders }, 'content-type')
  const [type] = types
  if (type === undefined && (method === 'PUT' || method === 'DELETE')) return undefined
  if (type !== undefined && types.length === 1) {
    if (JSON_TYPE.test(type) || (method === 'PUT' && VALUE_TYPE.test(type))) return undefined
  }
  const others = method === 'PUT' ? ', text/plain or application/octet-stream' : ''
  return refuse(415, 'media-type', `send Content-Type: application/json${others}`)
}

/** Refuses compressed bodies: the API would store them compressed, since it unpacks nothing. */
function judgeEncoding(head: RequestHead): Refusal | undefined {
  const coded = headerValues(head, 'content-encoding').find((one) => !/^(identity)?$/i.test(one))
  if (coded === undefined) return undefined
  const message = 'compressed bodies are not supported; send it without Content-Encoding'
  return refuse(415, 'media-type', message)
}

function headerValues(head: RequestHead, name: string): readonly string[] {
  const values: string[] = []
  for (let at = 0; at + 1 < head.rawHeaders.length; at += 2) {
    if (head.rawHeaders[at]?.toLowerCase() === name) values.push(head.rawHeaders[at + 1] ?? '')
  }
  return values
}

export interface AccessSettings {
  readonly token: string
  /** Reads need no token. */
  readonly openRead: boolean
}

export type Verdict =
  | { readonly kind: 'pass' }
  /** `slowly` asks for a short random wait before the answer. */
  | { readonly kind: 'refuse'; readonly refusal: Refusal; readonly slowly: boolean }

const TOKEN_HELP = 'docs/http-api.md describes where to find it'
const FAILURES_BEFORE_DELAY = 5
const FAILURES_FORGOTTEN_MS = 60_000

/** Checks tokens and rates. Stores only a digest of the token. */
export class AccessGuard {
  readonly #digest: Buffer
  readonly #openRead: boolean
  readonly #mutations = new TokenBucket(100, 50)
  readonly #questions = new TokenBucket(50, 10)
  readonly #failures = new TokenBucket(20, 10)
  #failureCount = 0
  #lastFailureMs = Number.NEGATIVE_INFINITY

  constructor(settings: AccessSettings) {
    this.#digest = digest(settings.token)
    this.#openRead = settings.openRead
  }

  /** Whether a request may read, so that a route without a token may also tell details. */
  mayRead(authorization: string | undefined, isKnown: boolean): boolean {
    return authorization === undefined ? isKnown || this.#openRead : this.#isRight(authorization)
  }

  /** Checks token and rate. `isKnown` means that the request has the cookie of a session. */
  judge(scope: Scope, authorization: string | undefined, nowMs: number, isKnown = false): Verdict {
    if (scope === 'open') return { kind: 'pass' }
    const isRight = this.#isRight(authorization) || (isKnown && authorization === undefined)
    const isOpen = scope === 'read' && this.#openRead && authorization === undefined
    if (!isRight && !isOpen) return this.#refuse(authorization, nowMs)
    if (scope === 'read' || this.#mutations.spend(nowMs)) return { kind: 'pass' }
    const refusal = refuse(429, 'too-fast', 'at most 50 changes a second; try again shortly')
    return { kind: 'refuse', refusal, slowly: false }
  }

  /** Limits the reads that ask other members, for all callers together. */
  judgeQuestion(nowMs: number): Refusal | undefined {
    if (this.#questions.spend(nowMs)) return undefined
    const message = 'at most 10 requests a second may ask other members; try again shortly'
    return refuse(429, 'too-fast', message)
  }

  #isRight(authorization: string | undefined): boolean {
    const token = /^Bearer ([A-Za-z0-9_-]{1,256})$/i.exec(authorization ?? '')?.[1] ?? ''
    return timingSafeEqual(digest(token), this.#digest)
  }

  #refuse(authorization: string | undefined, nowMs: number): Verdict {
    if (nowMs - this.#lastFailureMs > FAILURES_FORGOTTEN_MS) this.#failureCount = 0
    this.#failureCount += 1
    this.#lastFailureMs = nowMs
    if (!this.#failures.spend(nowMs)) {
      const refusal = refuse(
        429,
        'too-fast',
        'too many requests with a wrong token; try again shortly',
      )
      return { kind: 'refuse', refusal, slowly: true }
    }
    const what =
      authorization === undefined
        ? 'this request needs the token'
        : 'that is not the token of this agent'
    const refusal = refuse(401, 'token', `${what}; ${TOKEN_HELP}`)
    return { kind: 'refuse', refusal, slowly: this.#failureCount > FAILURES_BEFORE_DELAY }
  }
}

/** A refusal in one line. */
export function refuse(status: Refusal['status'], code: string, message: string): Refusal {
  return { status, code, message }
}

const WRONG_HOST = refuse(421, 'wrong-host', 'the Host header is not allowed; see --http-name')

/** Headers on every answer, errors included. */
export const securityHeaders: Readonly<Record<string, string>> = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
    "font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; " +
    "frame-ancestors 'none'; require-trusted-types-for 'script'",
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Permissions-Policy': 'camera=(), microphone=(), geolocation=(), usb=()',
  'Cache-Control': 'no-store',
}

function digest(token: string): Buffer {
  return createHash('sha256').update(token).digest()
}
