ARG NODE_IMAGE=node:22-alpine
FROM ${NODE_IMAGE}
WORKDIR /app
COPY package.json ./
RUN npm install --no-audit --no-fund
COPY *.mjs ./
CMD ["node", "server.mjs"]
