// The edits that are not saved yet. They are kept outside the editor, so they outlive other tabs of
// the dashboard, a lost connection and the deletion of their key.

import { signal } from '@preact/signals'
import type { SharedKeyJson } from './api.ts'
import { stateLink } from './links.ts'

export interface Draft {
  /** The key as the user saw it when the edit began. */
  readonly seen: SharedKeyJson
  readonly text: string
}

/** By the link to their key. */
export const drafts = signal<ReadonlyMap<string, Draft>>(new Map())

export const draftOf = (map: string, key: string): Draft | undefined =>
  drafts.value.get(stateLink('map', map, key))

export function keepDraft(draft: Draft): void {
  drafts.value = new Map(drafts.value).set(stateLink('map', draft.seen.map, draft.seen.key), draft)
}

export function dropDraft(map: string, key: string): void {
  const rest = new Map(drafts.value)
  rest.delete(stateLink('map', map, key))
  drafts.value = rest
}

/** Makes the browser ask before it closes or reloads a page with drafts. */
export function guardDrafts(): void {
  addEventListener('beforeunload', (event) => {
    if (drafts.value.size > 0) event.preventDefault()
  })
}
