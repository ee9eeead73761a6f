// The editor of a key, where the agent lets pages write, and the list of edits that are not saved.

import { useEffect, useState } from 'preact/hooks'
import { seenBy } from '../dashboard/cluster.ts'
import { useChange } from '../dashboard/use-change.tsx'
import type { SharedKeyJson } from './api.ts'
import { type Draft, draftOf, drafts, dropDraft, keepDraft } from './drafts.ts'
import { remove, save } from './writes.tsx'

export interface ChangeProps {
  readonly map: string
  readonly item: string
  /** Undefined if the key does not exist. */
  readonly present: SharedKeyJson | undefined
  /** Reads the key again. */
  readonly onDone: () => void
}

export function Change({ map, item, present, onDone }: ChangeProps) {
  const { run, clear, status, isBusy } = useChange()
  const draft = draftOf(map, item)
  const [isOpen, setOpen] = useState(draft !== undefined)
  // Until the user types, the field follows the writes of others.
  const shown = draft ?? (present?.text == null ? undefined : { seen: present, text: present.text })
  // "Saved." must not stand below the value of another member.
  useEffect(() => {
    if (draft === undefined && present !== undefined && present.writer !== seenBy.peek()) clear()
  }, [present?.hash])
  const saveDraft = async (saved: Draft): Promise<void> => {
    await save(saved)
    // The user may have left this page, returned and typed on while the agent was writing.
    if (draftOf(map, item)?.text === saved.text) dropDraft(map, item)
    onDone()
  }
  const deleteKey = async (seen: SharedKeyJson): Promise<void> => {
    await remove(seen)
    dropDraft(map, item)
    onDone()
  }
  const discard = (): void => {
    dropDraft(map, item)
    clear()
  }
  const deleteButton = present !== undefined && (
    <button type="button" class="danger" onClick={() => run('deleted', () => deleteKey(present))}>
      Delete
    </button>
  )
  return (
    <>
      {shown === undefined && present !== undefined && (
        <p class="filters">
          {deleteButton} <span class="part faint">Only text can be edited here.</span>
        </p>
      )}
      {shown !== undefined && (
        <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>Change or delete it</summary>
          <textarea
            aria-label="New value"
            rows={4}
            readOnly={isBusy.value}
            value={shown.text}
            onInput={({ currentTarget }) => {
              if (currentTarget.value === shown.seen.text) dropDraft(map, item)
              else keepDraft({ seen: shown.seen, text: currentTarget.value })
              clear()
            }}
          />
          {present?.lease && <NewHolder writer={present.writer} />}
          <p class="filters">
            <button type="button" onClick={() => run('saved', () => saveDraft(shown))}>
              Save
            </button>
            {draft !== undefined && (
              <button type="button" onClick={discard}>
                Discard
              </button>
            )}
            {deleteButton}
          </p>
        </details>
      )}
      <p>{status}</p>
    </>
  )
}

function NewHolder({ writer }: { readonly writer: string }) {
  if (writer === seenBy.value) return null
  return (
    <p>
      After saving, readers see it as long as {seenBy} runs, instead of {writer}.
    </p>
  )
}

/** Leads back to the edits that wait on other pages than `place`. */
export function Unsaved({ place }: { readonly place: string }) {
  const others = [...drafts.value].filter(([link]) => link !== place)
  if (others.length === 0) return null
  return (
    <p class="unsaved">
      Unsaved edits:
      {others.map(([link, { seen }]) => (
        <a key={link} href={link}>
          {seen.map} › {seen.key}
        </a>
      ))}
    </p>
  )
}
