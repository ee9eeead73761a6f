// The same workers under PM2: `npx pm2 start ecosystem.config.cjs`, then `npx pm2 reload visits`.

module.exports = {
  apps: [
    {
      name: 'visits',
      script: 'worker.mjs',
      exec_mode: 'cluster',
      instances: 3,
      wait_ready: true, // until the worker is a member
      listen_timeout: 60_000, // by default, PM2 stops the old worker after 3 s, even if the new one is not ready
      kill_timeout: 20_000, // up to 10 s for requests, and 5 s for `leave()`
    },
  ],
}
