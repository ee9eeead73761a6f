// Builds the meta by which a member announces that it runs hearsay.

import { HEARSAY_VERSION } from '../../src/core/contract/meta.ts'
import { encodeTags } from '../../src/core/wire/index.ts'

/** The meta of a member whose own messages have this version. */
export function hearsayMeta(version = HEARSAY_VERSION): Uint8Array {
  const meta = encodeTags(new Map([['hs', version]]))
  if (meta === undefined) throw new Error(`the version '${version}' does not fit into a tag`)
  return meta
}
