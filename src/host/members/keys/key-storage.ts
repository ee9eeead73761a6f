// The request by which `hearsay keys rotate` learns whether a member would restart with the new key.
// Each node answers it, and an agent replaces that handler with one that knows its key file.

export const KEY_STORAGE_REQUEST = 'hearsay:key-storage'

export interface KeyStorage {
  /** `listener`: the application receives the keys, and only it knows whether it stores them. */
  readonly by: 'file' | 'listener' | 'nobody'
  /** The file, variable or flag from which an agent has read its keys. */
  readonly source?: string
}
