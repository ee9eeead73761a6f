# The hearsay agent: `docker build -f deploy/Dockerfile -t hearsay:0.12.0 .` in the root of a clone.
# It runs as any user on a read-only root, and writes only to /tmp and its data folder.

FROM node:26-slim AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts && npm pack --pack-destination /tmp
WORKDIR /opt/hearsay
RUN npm install --omit=dev /tmp/hearsay-*.tgz

FROM node:26-slim
ENV NODE_ENV=production PATH=/opt/hearsay/node_modules/.bin:$PATH
COPY --from=build /opt/hearsay /opt/hearsay
# A new Docker volume takes the owner of this folder.
RUN mkdir /data && chown 10001:10001 /data
USER 10001:10001
# 7946 is for gossip, 7980 for the HTTP API, and 9464 for HEARSAY_HTTP_METRICS.
EXPOSE 7946/tcp 7946/udp 7980/tcp 9464/tcp
# The agent handles SIGTERM itself, so it can be process 1.
ENTRYPOINT ["hearsay"]
CMD ["agent"]
