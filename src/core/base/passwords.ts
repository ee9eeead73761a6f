// Keeps passwords out of messages. Users pass a connection string where something else belongs, and errors go to logs.

/** A password may contain any character, so it ends at the last `@`. Digits before a slash are a port. */
const IN_URL = /(:\/\/?[^\s:/]{0,256}:)(?!\d+\/)\S{1,2048}@/g
/** As in a query, in the connection strings of libpq and ADO.NET, and in JSON, also inside a JSON string. */
const IN_SETTING =
  /((?:password|passwd|pwd)(?: ?= ?|\\?": ?(?=\\?")))(?:'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|\\".*?\\"|[^\s"]+)/gi
/** A longer text has no password that reaches into the part that is shown. */
const SEARCHED_LENGTH_MAX = 4096

export function withoutPasswords(text: string): string {
  return text.replace(IN_URL, '$1***@').replace(IN_SETTING, '$1***')
}

/** At most 60 characters of a given value. The password goes first, since a cut may remove the `@` that marks it. */
export function excerpt(text: string): string {
  const shown = withoutPasswords(text.slice(0, SEARCHED_LENGTH_MAX))
  return shown.length > 60 ? `${shown.slice(0, 57)}…` : shown
}
