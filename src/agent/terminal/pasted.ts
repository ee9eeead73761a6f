// Quotes names for the commands that the terminal and the dashboard suggest.

import { visible } from '../../host/base/visible.ts'

/** Quotes a name so that it can be pasted into a command line; a plain name stays as it is. */
export function pasted(name: string): string {
  if (/^[A-Za-z0-9._][A-Za-z0-9._-]*$/.test(name)) return name
  const quoted = `'${visible(name).replaceAll("'", String.raw`'\''`)}'`
  return name.startsWith('-') ? `-- ${quoted}` : quoted
}
