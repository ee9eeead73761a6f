// Asks the living members how they store a change of the encryption keys.

import * as v from 'valibot'
import type { Node } from '../../host/api/node-api.ts'
import type { Waiting } from '../../host/api/waiting-api.ts'
import { KEY_STORAGE_REQUEST } from '../../host/members/keys/key-storage.ts'
import { type MemberStorage, memberStorage } from '../http/key-routes.ts'

/** Each question needs a connection. */
const ASKED_MAX = 256

/** Leaves out members that are silent, or run another program. */
export async function surveyStorage(node: Node, waiting: Waiting): Promise<MemberStorage[]> {
  const names = node.members({ status: ['alive', 'suspect'] }).map(({ name }) => name)
  const ask = async (name: string) => {
    const { text } = await node.request(name, KEY_STORAGE_REQUEST, '', waiting)
    return v.parse(memberStorage, { ...JSON.parse(text), name })
  }
  const results = await Promise.allSettled(names.sort().slice(0, ASKED_MAX).map(ask))
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
}
