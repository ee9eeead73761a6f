// Prerenders a page, so that the build runs the server's plugins.

export default {
  compatibilityDate: '2026-01-01',
  telemetry: false,
  devtools: { enabled: false },
  nitro: { prerender: { routes: ['/about'] } },
}
