// All handling of the agent's token. A browser sends it once, from a link or a form, and gets a session. If reads need it,
// the form replaces the page. If only a change needs it, a dialog asks, and the change goes on.

import { signal, useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { ApiError, request, session } from './api.ts'
import { ask, Cancel } from './question.tsx'

/** This browser had access, and the agent now has another token. */
const isOutdated = signal(false)
/** The token of the link that opened this page was refused. */
const isLinkRefused = signal(false)

const titleOf = (): string =>
  isOutdated.value ? 'This member has a new token.' : 'This member needs its token.'

/** Finds out why the agent asks for its token. */
export async function checkSession(): Promise<void> {
  isOutdated.value = (await session().catch(() => undefined))?.isOutdated ?? isOutdated.value
}

export const needsToken = (error: unknown): boolean =>
  error instanceof ApiError && error.status === 401

/** Makes a change, and repeats it after the user has given the token. */
export async function withToken<T>(change: () => Promise<T>): Promise<T> {
  try {
    return await change()
  } catch (error) {
    if (!needsToken(error)) throw error
  }
  const form = (agree: () => void) => (
    <TokenForm action="Continue" onOpen={agree}>
      <Cancel />
    </TokenForm>
  )
  await checkSession()
  await ask(titleOf(), form, 'it needs the token of this member')
  return await change()
}

async function signIn(token: string): Promise<void> {
  await request('POST', 'session', { headers: { Authorization: `Bearer ${token}` } })
  isLinkRefused.value = false
}

/** Takes the token of a link out of the address, and sends it. If it is outdated, the form appears. */
export async function followLink(): Promise<void> {
  const [, token] = /^#token=([\w-]+)$/.exec(location.hash) ?? []
  if (token === undefined) return
  history.replaceState(null, '', location.pathname)
  await signIn(token).catch((error: unknown) => {
    isLinkRefused.value = needsToken(error)
  })
}

export function Locked({ onOpen }: { readonly onOpen: () => void }) {
  return (
    <section>
      <h1>{titleOf()}</h1>
      <TokenForm action="Open" onOpen={onOpen} />
    </section>
  )
}

interface TokenFormProps {
  readonly action: string
  readonly onOpen: () => void
  /** Further buttons. */
  readonly children?: ComponentChildren
}

const WRONG = 'that is not the token of this agent'
/** The agent accepts no other token, and a browser refuses to send some other characters. */
const TOKEN = /^[\w-]+$/

function TokenForm({ action, onOpen, children }: TokenFormProps) {
  const token = useSignal('')
  const problem = useSignal('')
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    const given = token.value.trim()
    try {
      if (!TOKEN.test(given)) throw new ApiError(401, WRONG)
      await signIn(given)
      onOpen()
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      problem.value = needsToken(error) ? WRONG : error.message
    }
  }
  return (
    <>
      {isOutdated.value && (
        <p>
          It has restarted, or another process answers at this address. The token that this browser
          gave earlier no longer works.
        </p>
      )}
      {isLinkRefused.value && (
        <p>The link that you opened has another token, probably of an earlier start.</p>
      )}
      <p>
        Open the link that <code>hearsay up</code> or the agent has printed, or the{' '}
        <code>link</code> that <code>serveAgent</code> returns. Each start has a new one.
      </p>
      <p>
        Or enter the token: the option <code>token</code> of <code>serveAgent</code>, or the content
        of the <code>--http-token-file</code>. Without either, it is in the state folder of the
        user: <code>~/.local/state/hearsay/agents/PID.token</code>
      </p>
      <form class="filters" onSubmit={submit}>
        <label>
          Token{' '}
          <input
            type="password"
            autocomplete="current-password"
            autofocus
            required
            value={token.value}
            onInput={({ currentTarget }) => {
              token.value = currentTarget.value
            }}
          />
        </label>
        <button type="submit">{action}</button>
        {children}
      </form>
      <p class="bad" role="alert">
        {problem}
      </p>
    </>
  )
}
