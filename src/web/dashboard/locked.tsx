// Asks for the agent's token, once for each browser.

import { useSignal } from '@preact/signals'
import { ApiError, unlock } from './api.ts'

export function Locked({ onOpen }: { readonly onOpen: () => void }) {
  const token = useSignal('')
  const problem = useSignal('')
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    try {
      await unlock(token.value.trim())
      onOpen()
    } catch (error) {
      problem.value = error instanceof ApiError ? error.message : 'the agent does not answer'
    }
  }
  return (
    <section>
      <h1>This member needs its token.</h1>
      <p>
        In an application, it is the option <code>token</code> of <code>serveAgent</code>. For an
        agent, it is in the file of <code>--http-token-file</code>. Without either, it is in the
        state folder of the user: <code>~/.local/state/hearsay/agents/PID.token</code>
      </p>
      <form class="filters" onSubmit={submit}>
        <label>
          Token{' '}
          <input
            type="password"
            autocomplete="current-password"
            required
            value={token.value}
            onInput={({ currentTarget }) => {
              token.value = currentTarget.value
            }}
          />
        </label>
        <button type="submit">Open</button>
      </form>
      <p class="bad" role="alert">
        {problem}
      </p>
    </section>
  )
}
