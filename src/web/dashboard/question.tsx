// Asks the user a question in a modal dialog. The page behind it stays as it is.

import { signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

interface OpenQuestion {
  readonly title: string
  readonly content: (agree: () => void) => ComponentChildren
  readonly settle: (isAgreed: boolean) => void
}

const open = signal<OpenQuestion | undefined>(undefined)

/** The user has declined a question. The message says why the change was not made. */
export class Declined extends Error {}

/** Resolves when the content calls `agree`. Rejects with `Declined` if the user cancels. */
export function ask(title: string, content: OpenQuestion['content'], ifDeclined: string) {
  open.value?.settle(false)
  return new Promise<void>((resolve, reject) => {
    const settle = (isAgreed: boolean) => (isAgreed ? resolve() : reject(new Declined(ifDeclined)))
    open.value = { title, content, settle }
  })
}

/** Asks before a change that cannot be undone. Cancel comes first, so that it has the focus. */
export function confirm(title: string, details: ComponentChildren, action: string): Promise<void> {
  const content = (agree: () => void) => (
    <>
      {details}
      <p class="filters">
        <Cancel />
        <button type="button" class="danger" onClick={agree}>
          {action}
        </button>
      </p>
    </>
  )
  return ask(title, content, 'you cancelled')
}

export function Cancel() {
  return (
    <button
      type="button"
      autofocus
      onClick={(event) => event.currentTarget.closest('dialog')?.close()}
    >
      Cancel
    </button>
  )
}

const AGREED = 'agreed'

export function Question() {
  return open.value === undefined ? null : <Dialog key={open.value} question={open.value} />
}

function Dialog({ question }: { readonly question: OpenQuestion }) {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => {
    dialog.current?.showModal()
    // On another page, the question would seem to be about something else.
    const cancel = () => dialog.current?.close()
    addEventListener('hashchange', cancel)
    return () => removeEventListener('hashchange', cancel)
  }, [])
  const onClose = (): void => {
    const isAgreed = dialog.current?.returnValue === AGREED
    if (open.value === question) open.value = undefined
    question.settle(isAgreed)
  }
  return (
    <dialog ref={dialog} class="question" aria-labelledby="question" onClose={onClose}>
      <h2 id="question">{question.title}</h2>
      {question.content(() => dialog.current?.close(AGREED))}
    </dialog>
  )
}
