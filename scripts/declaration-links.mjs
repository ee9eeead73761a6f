// Makes the links of doc comments work in the shipped declarations. In the sources they start from
// `docs`, as the API pages need them. An editor resolves them from the file that has the comment.

import { posix } from 'node:path'

const TO_A_PAGE = /\]\((?=[\w./-]+\.md[#)])/g

/** The text of the declaration file at this path in the package, with links that start from there. */
export function withLinksFrom(path, text) {
  return text.replaceAll(TO_A_PAGE, `](${posix.relative(posix.dirname(path), 'docs')}/`)
}
