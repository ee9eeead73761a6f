// The addresses of the pages of the manual that come with the dashboard. scripts/manual-pages.mjs makes them.

/** Turns `docs/state/consistency.md#clock-skew` into `manual.state.consistency.html#clock-skew`. */
export const manualLink = (page: string): string =>
  page
    .replace(/^docs/, 'manual')
    .replaceAll('/', '.')
    .replace(/\.md(?=#|$)/, '.html')
