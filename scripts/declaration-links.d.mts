// The types of declaration-links.mjs, for the tests.

export function withLinksFrom(path: string, text: string): string
