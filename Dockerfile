# Idemproof with its PostgreSQL and Toxiproxy, for machines without Node.js. README.md says how to use it:
#
#   docker build --tag idemproof .
ARG NODE_IMAGE=node:24-slim
ARG TOXIPROXY_IMAGE=ghcr.io/shopify/toxiproxy:2.12.0

FROM ${TOXIPROXY_IMAGE} AS toxiproxy

FROM ${NODE_IMAGE} AS build
WORKDIR /idemproof
COPY . .
# The first command also builds, and the second one removes what only the build needed.
RUN npm ci --no-audit --no-fund && npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM ${NODE_IMAGE}
# `--since` and `--against` need Git. Git refuses a repository of another user, as the mounted project usually is.
RUN command -v git || { apt-get update && apt-get install -y --no-install-recommends git && rm -rf /var/lib/apt/lists/*; }
RUN git config --system --add safe.directory /work
COPY --from=toxiproxy /toxiproxy /usr/local/bin/toxiproxy-server
COPY --from=build /idemproof /opt/idemproof
RUN ln -s /opt/idemproof/dist/harness/cli/main.js /usr/local/bin/idemproof \
  && mkdir -p /work /var/cache/idemproof && chmod 1777 /work /var/cache/idemproof
ENV XDG_CACHE_HOME=/var/cache/idemproof
# The image also runs with any `--user`. PostgreSQL's initdb refuses a user without a name, so one short run puts its
# result into the cache.
USER 65534:65534
RUN cd /tmp && { idemproof run reference --quick --only missing-key --report-dir /tmp/first-run; rm -rf /tmp/first-run; } \
  && ls "$XDG_CACHE_HOME"/idemproof/postgres/*/*.tar
# Root stays the default, so that it can write to any mounted folder, and an image FROM this one can install packages.
USER 0:0
WORKDIR /work
ENTRYPOINT ["idemproof"]
