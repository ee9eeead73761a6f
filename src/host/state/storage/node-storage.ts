// Chooses the storage of a node by its options, and tells it about members.

import type { MemberView } from '../../../core/index.ts'
import type { OpenedDisk } from './disk.ts'
import { FolderStorage } from './folder-storage.ts'
import { NoStorage, type Unstored } from './no-storage.ts'
import { answerOldCopies } from './old-copy.ts'
import type { StatePlan } from './state-options.ts'
import type { Storage } from './storage.ts'
import { StoreStorage, type StoreStorageParts } from './store-storage.ts'

export interface NodeStorageParts
  extends Omit<StoreStorageParts, 'durability' | 'hasPeers' | 'store'> {
  readonly opened?: OpenedDisk | undefined
  readonly state?: StatePlan | undefined
  readonly unstored?: Unstored | undefined
}

export function storageOf(given: NodeStorageParts) {
  const { opened, state, unstored } = given
  const parts = { ...given, hasPeers: () => given.machine.peerNames(1).length > 0 }
  let storage: Storage
  if (state?.store) storage = new StoreStorage({ ...parts, ...state, store: state.store })
  else storage = opened ? new FolderStorage(parts, opened) : new NoStorage(parts, unstored)
  answerOldCopies(parts, () => (state?.store ? Number.POSITIVE_INFINITY : storage.storedMs))
  given.rows.storage = storage
  const memberSeen = (member: MemberView) => {
    if (storage.isKeeping || unstored !== undefined) storage.memberSeen?.(member)
  }
  return { storage, memberSeen }
}
