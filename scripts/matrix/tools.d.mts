// The types of tools.mjs that tests need.

export function fetchProgram(name: string, version: string, path: string): string | undefined
