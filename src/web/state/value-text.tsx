// Shows the value of a key as text, or its size if it is no text.

import { sizeText } from '../../agent/size-text.ts'
import type { SharedKeyJson } from './api.ts'

export function ValueText({ entry: { text, sizeBytes } }: { readonly entry: SharedKeyJson }) {
  if (text === null) return <p class="lead">{sizeText(sizeBytes)} of bytes that are no text.</p>
  return <pre class="value">{text}</pre>
}
