// Keys that work anywhere on a page, and the list of them that `?` opens.

import { useSignal } from '@preact/signals'
import { render } from 'preact'
import { useEffect, useRef } from 'preact/hooks'

/** Calls `act` when the key is pressed outside of dialogs. A field that takes text keeps all keys but Escape. */
export function useKey(key: string, act: () => void): void {
  const latest = useRef(act)
  latest.current = act
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const { target, ctrlKey, altKey, metaKey } = event
      const owners =
        key === 'Escape' ? 'dialog' : 'dialog, input:not([type=range]), select, textarea'
      const isTaken = target instanceof Element && target.closest(owners) !== null
      if (event.key !== key || isTaken || ctrlKey || altKey || metaKey) return
      event.preventDefault()
      latest.current()
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [key])
}

export interface KeysProps {
  /** What each key does. */
  readonly keys: Readonly<Record<string, string>>
}

/** The keys of pages that play runs. */
export const RUN_KEYS = {
  Space: 'plays and pauses the run in view',
  '← →': 'step a round back and on',
  'Home End': 'jump to the start and the end, from a button of the run',
}

/** Adds the button for the list of keys to the header of a page. */
export function addKeys(keys: KeysProps['keys']): void {
  const container = document.createElement('div')
  document.querySelector('header')?.append(container)
  render(<Keys keys={keys} />, container)
}

/** A button that opens the list of keys, as `?` does. */
export function Keys({ keys }: KeysProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const isOpen = useSignal(false)
  const open = (): void => {
    isOpen.value = true
  }
  useKey('?', open)
  useEffect(() => {
    if (isOpen.value) dialog.current?.showModal()
  }, [isOpen.value])
  return (
    <>
      <button type="button" class="keys" aria-label="Keys" title="Keys" onClick={open}>
        ?
      </button>
      {isOpen.value && (
        <dialog
          ref={dialog}
          aria-labelledby="keys"
          onClose={() => {
            isOpen.value = false
          }}
        >
          <List keys={keys} />
        </dialog>
      )}
    </>
  )
}

function List({ keys }: KeysProps) {
  return (
    <form method="dialog">
      <h2 id="keys">Keys</h2>
      <dl>
        {Object.entries({ ...keys, '?': 'shows this list' }).map(([key, does]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <button type="submit">Close</button>
    </form>
  )
}
