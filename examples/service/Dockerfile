# The image of the service. README.md in this folder has the steps.
FROM node:26-slim
# The PATH is for `kubectl exec deploy/shop -- hearsay members`.
ENV NODE_ENV=production HOST=0.0.0.0 PATH=/app/node_modules/.bin:$PATH
WORKDIR /app
COPY package.json package-lock.json hearsay-*.tgz ./
RUN npm ci --omit=dev
COPY *.mjs ./
USER 10001:10001
EXPOSE 3000/tcp 7946/tcp 7946/udp
# Not `npm start`, so that SIGTERM reaches the program.
CMD ["node", "main.mjs"]
