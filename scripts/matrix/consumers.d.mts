// The types of consumers.mjs that tests need.

export const CONSUMERS: Readonly<
  Record<
    'bun' | 'deno',
    { name: string; path: string; commands: (program: string) => { run: readonly string[] } }
  >
>
