// Shows a command with a button that copies it. Lines break only between its words.

import { useSignal } from '@preact/signals'
import { Fragment } from 'preact'
import { useRef } from 'preact/hooks'

export function CommandLine({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null)
  /** The result of the last click. It holds only for the command that was shown then. */
  const last = useSignal({ text: '', result: '' })
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text)
      last.value = { text, result: 'Copied' }
    } catch {
      // The browser refuses the clipboard, or has none on a page without HTTPS.
      if (code.current !== null) getSelection()?.selectAllChildren(code.current)
      last.value = { text, result: 'Selected: copy it by hand' }
    }
  }
  return (
    <p class="command">
      <code ref={code}>
        {text.split(' ').map((word, at) => (
          <Fragment key={at}>
            {at > 0 && ' '}
            <span>{word}</span>
          </Fragment>
        ))}
      </code>
      <button type="button" onClick={() => void copy()}>
        {last.value.text === text ? last.value.result : 'Copy'}
      </button>
    </p>
  )
}
