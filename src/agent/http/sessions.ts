// The sessions of browsers. A page sends the token once and gets a cookie that no script can read.
// The cookie is derived from the token and valid as long as the token, but does not reveal it.

import { createHmac, timingSafeEqual } from 'node:crypto'
import type { Scope } from './route.ts'

export class Sessions {
  /** Whether a browser with the cookie may also change things. */
  readonly mayWrite: boolean
  readonly #value: Buffer

  constructor({ token, mayWrite }: { readonly token: string; readonly mayWrite: boolean }) {
    this.mayWrite = mayWrite
    this.#value = createHmac('sha256', token).update('browser').digest()
  }

  /**
   * The value of `Set-Cookie`. Requests from pages of other sites do not carry the cookie. Browsers send cookies
   * to all ports of a host, so each port has one name: the next token replaces it, and none pile up.
   */
  cookie(host: string): string {
    return `${cookieName(host)}=${this.#value.toString('base64url')}; HttpOnly; SameSite=Strict`
  }

  /** Whether the browser has a session of this address, but from another token. */
  isOutdated(header: string | undefined, host: string): boolean {
    return header?.includes(`${cookieName(host)}=`) === true && !this.admits(header, 'read')
  }

  /** Whether a request with this `Cookie` header may use a route of this scope. */
  admits(header: string | undefined, scope: Scope): boolean {
    if (header === undefined || (scope !== 'read' && !this.mayWrite)) return false
    return [...header.matchAll(/\bhearsay-\w+=([\w-]+)/g)].some(([, text = '']) => {
      const given = Buffer.from(text, 'base64url')
      return given.length === this.#value.length && timingSafeEqual(given, this.#value)
    })
  }
}

const cookieName = (host: string): string => `hearsay-${/:(\d+)$/.exec(host)?.[1] ?? 'session'}`

/** The address of a dashboard that opens without a question. A browser sends no fragment, so no log gets the token. */
export const linkOf = (url: string, token: string): string => `${url}/#token=${token}`
