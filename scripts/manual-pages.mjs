// Renders the pages of the manual that findings name, so that the dashboard can link to them without
// the internet, and in the release that it belongs to. A link to any other page becomes its path.

import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { marked } from 'marked'

/** Returns names and contents of files. `linkOf` gives the address of a path such as `docs/limits.md#keys`. */
export function manualPages(targets, linkOf) {
  const paths = new Set(targets.map(withoutAnchor))
  return [...paths].map((path) => {
    const text = readFileSync(new URL(`../${path}`, import.meta.url), 'utf8')
    const linked = (link, href, words) => {
      if (/^(#|[a-z]+:)/.test(href)) return link
      const target = posix.join(posix.dirname(path), href)
      return paths.has(withoutAnchor(target))
        ? `<a href="${linkOf(target)}">${words}</a>`
        : `${words} <span class="faint">(${withoutAnchor(target)})</span>`
    }
    const html = marked
      .parse(text)
      .replaceAll(/<a href="([^"]+)">(.*?)<\/a>/gs, linked)
      .replaceAll(/<(h\d)>(.*?)<\/h\d>/g, (_, tag, words) => headingOf(tag, words))
      // A keyboard can scroll only what takes the focus.
      .replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">')
    return [linkOf(path), pageOf(path, html)]
  })
}

const withoutAnchor = (target) => target.split('#')[0]

/** Gives a heading the anchor that it has on GitHub, which the links of the manual use. */
function headingOf(tag, words) {
  const id = words
    .toLowerCase()
    .replaceAll(/<[^>]*>|&#?\w+;|[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-')
  return `<${tag} id="${id}">${words}</${tag}>`
}

const pageOf = (path, html) => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="color-scheme" content="light dark" />
<title>${path} — hearsay</title>
<link rel="icon" href="icon.svg" />
<link rel="stylesheet" href="explorer.css" />
<link rel="stylesheet" href="manual.css" />
</head>
<body>
<header><span class="brand">hearsay</span><span class="faint">${path}</span><nav><a href="./">Dashboard</a></nav></header>
<main>
${html}</main>
<footer class="faint">The whole manual is in the folder <code>docs</code> of the package.</footer>
</body>
</html>
`
