// Prerenders the page, so that the build runs the server's hooks.

export const prerender = true
