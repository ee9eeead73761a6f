# The example of a shared cache, as a team packs its own application.
FROM node:26-slim
WORKDIR /app
COPY . .
CMD ["node", "server.mjs"]
