# Three agents with data folders, so that shared values outlast all containers.
# Add your application as a further service, with the same key and `HEARSAY_JOIN: dns:hearsay-store`.
name: hearsay-store

x-environment: &environment
  HEARSAY_KEY: ${HEARSAY_KEY:?make one with openssl rand -base64 32}
  NODE_OPTIONS: --max-old-space-size=160 --max-semi-space-size=4
  HEARSAY_LABEL: shop
  HEARSAY_JOIN: dns:hearsay-store
  HEARSAY_DATA_DIR: /data/hearsay

x-agent: &agent
  image: hearsay:0.12.0
  pull_policy: never # README.md says how to build it
  networks: { default: { aliases: [hearsay-store] } }
  restart: unless-stopped
  stop_grace_period: 15s # a goodbye takes 5 seconds at most
  read_only: true
  tmpfs: ["/tmp:size=1m,mode=1777"] # the API's token, for `docker compose exec`
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  deploy:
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

# Replicas would share one volume, so each agent is a service.
services:
  store-0:
    <<: *agent
    environment: { <<: *environment, HEARSAY_NAME: hearsay-store-0 }
    volumes: ["data-0:/data"]
  store-1:
    <<: *agent
    environment: { <<: *environment, HEARSAY_NAME: hearsay-store-1 }
    volumes: ["data-1:/data"]
  store-2:
    <<: *agent
    environment: { <<: *environment, HEARSAY_NAME: hearsay-store-2 }
    volumes: ["data-2:/data"]

volumes: { data-0: {}, data-1: {}, data-2: {} }
