// Compares the number of messages under the encryption key with the number that is safe.

import { KEY_MESSAGES_MAX } from '../../core/index.ts'
import { metricOf } from '../http/agent-side.ts'
import type { Finding } from '../http/shapes.ts'
import { good, warning } from './findings.ts'

const WORRYING = 0.5

/** Returns nothing without a key, since another check reports that. */
export function checkKeyUse({
  metrics,
  isEncrypted,
}: {
  readonly metrics: Readonly<Record<string, number>>
  readonly isEncrypted: boolean
}): readonly Finding[] {
  if (!isEncrypted) return []
  const part = metricOf(metrics, 'sealed_messages_cluster') / KEY_MESSAGES_MAX
  const percent = part < 0.01 ? 'under 1 %' : `about ${Math.round(part * 100)} %`
  const message = `the encryption key has encrypted ${percent} of the messages that it is safe for`
  if (part < WORRYING) return [good('key-use', message)]
  const fix = 'hearsay keygen > new.key; hearsay keys rotate new.key'
  return [warning('key-use', message, fix)]
}
