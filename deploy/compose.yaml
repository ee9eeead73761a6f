# Three agents that find each other by the name of their service:
#   HEARSAY_KEY=$(openssl rand -base64 32) docker compose -f deploy/compose.yaml up --build
name: hearsay
services:
  agent:
    build: { context: .., dockerfile: deploy/Dockerfile }
    image: hearsay:0.12.0
    environment:
      HEARSAY_KEY: ${HEARSAY_KEY:?make one with openssl rand -base64 32}
      NODE_OPTIONS: --max-old-space-size=160 --max-semi-space-size=4
      HEARSAY_LABEL: shop
      HEARSAY_JOIN: dns:agent # all containers of this service
      HEARSAY_DURABILITY: none # /tmp is too small for a data folder
    restart: unless-stopped
    stop_grace_period: 15s # a goodbye takes 5 seconds at most
    read_only: true
    tmpfs: ["/tmp:size=1m,mode=1777"] # the API's token, for `docker compose exec`
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    deploy:
      replicas: 3
      resources:
        limits: { cpus: "1", memory: 256M, pids: 64 }
    healthcheck:
      test:
        - CMD
        - node
        - -e
        - "fetch('http://127.0.0.1:7980/v1/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"
      interval: 10s
      start_interval: 1s
      start_period: 10s
