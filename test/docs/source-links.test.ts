// Tests that the pages which errors, logs and comments name exist, also from the shipped declarations.

import { expect, test } from 'vitest'
import { withLinksFrom } from '../../scripts/declaration-links.mjs'
import { brokenLinks, files, links, page } from './pages.ts'

const sources = files('src')
  .filter((path) => /\.tsx?$/.test(path))
  .map(page)

/** Code such as `rows[at](value)` looks like a link too. */
const isPage = (target: string) => /\.md($|#)/.test(target)

test('each page that a message or comment names by its path exists, with its section', () => {
  const broken = sources.flatMap(({ path, text }) => {
    const named = text.match(/\b(docs|deploy|examples)\/[\w/-]+\.md(#[\w-]+)?/g) ?? []
    const asLinks = named.map((target) => `[](${target})`).join('\n')
    return brokenLinks('README.md', asLinks).map((target) => `${path}: ${target}`)
  })
  expect(broken).toEqual([])
})

test('the links of each source have a target from the place of its shipped declaration', () => {
  const linking = sources.filter(({ text }) => links(text).some(isPage))
  const broken = linking.flatMap(({ path, text }) => {
    const shipped = path.replace(/^src\/(.*)\.ts$/, 'dist/types/$1.d.ts')
    const targets = brokenLinks(shipped, withLinksFrom(shipped, text)).filter(isPage)
    return targets.map((target) => `${path}: ${target}`)
  })
  expect(linking).not.toEqual([])
  expect(broken).toEqual([])
})
