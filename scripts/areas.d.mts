// The types of areas.mjs, for the tests.

export const areas: Readonly<Record<string, readonly string[]>>
export function areaOf(path: string): string | undefined
