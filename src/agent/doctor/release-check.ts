// Compares the release of the agent with that of the command. The agent runs the checks of the cluster,
// and cannot know what a later release needs.

import type { Finding } from '../http/shapes.ts'
import { note } from './findings.ts'

export function checkAgentRelease(
  { name, version }: { readonly name: string; readonly version: string },
  ownVersion: string,
): readonly Finding[] {
  if (version.localeCompare(ownVersion, 'en', { numeric: true }) >= 0) return []
  const message = `${name} runs release ${version}, so it cannot list what members before ${ownVersion} lack`
  return [note('release', message, 'during an upgrade, ask an updated member with --addr')]
}
