// Tells the release of a member, by the version in its meta. Code asks the result for a capability.
// Two things cannot come from here. A member may connect before its meta is known, so the greeting of a
// link has flags. And 0.7 and 0.8 announce one version, so a reply that only 0.8 sends has a field.

import { OTHER_PROGRAM, type Release, releaseAt } from '../../core/base/releases.ts'
import { hearsayVersion } from '../../core/index.ts'

/** Requests ask for each message, and a meta never changes in place. */
const releaseByMeta = new WeakMap<Uint8Array, Release>()

/** An unknown member, like one that runs another program, has no capabilities. */
export function releaseOf(member: { readonly meta: Uint8Array } | undefined): Release {
  if (member === undefined) return OTHER_PROGRAM
  let release = releaseByMeta.get(member.meta)
  if (release === undefined) {
    release = releaseAt(hearsayVersion(member.meta))
    releaseByMeta.set(member.meta, release)
  }
  return release
}
