// A link from a scene to the laboratory, which goes on with the same run.

import { DEFAULTS, hashOf, type Settings } from '../laboratory/settings.ts'
import { raceSeed } from './runs.ts'

export function ToLaboratory({ settings }: { readonly settings?: Partial<Settings> }) {
  const hash = hashOf({ ...DEFAULTS, seed: raceSeed.value, ...settings })
  return (
    <a class="onward" href={`laboratory.html${hash}`}>
      Change this yourself
    </a>
  )
}
