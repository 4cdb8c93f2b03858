# Everything in containers: PostgreSQL, Toxiproxy, the processor, two replicas of the reference, and a run of the
# harness against them, whose exit code is the verdict:
#
#   npm ci && docker compose up --abort-on-container-exit --exit-code-from harness
#
# They share one network namespace that leads nowhere else. So everything listens on loopback, as in a lab of the
# harness's own, and nothing of it, tokens and failpoints included, can be reached from outside.
x-node: &node
  image: ${IDEMPROOF_NODE_IMAGE:-node:24-alpine}
  working_dir: /idemproof
  network_mode: "service:postgres"
  init: true

x-listens: &listens
  test:
    - CMD
    - node
    - -e
    - require("net").connect(process.env.PORT, "127.0.0.1", () => process.exit(0)).on("error", () => process.exit(1))
  interval: 1s
  retries: 60

x-reference: &reference
  <<: *node
  volumes: [".:/idemproof:ro"]
  command: ["node", "dist/targets/reference/server.js"]
  depends_on:
    postgres: { condition: service_healthy }
    processor: { condition: service_healthy }

x-settings: &settings
  DATABASE_URL: postgres://postgres@127.0.0.1:5432/idemproof
  PROCESSOR_URL: http://127.0.0.1:3003
  CALLERS: alice-token=alice,alice-new-token=alice,bob-token=bob
  LEASE_MS: "1000"
  RETENTION_MS: "7000"
  CLEAN_UP_EVERY_MS: "200"
  WORK_MS: "20"
  LAB: "on"

services:
  postgres:
    image: ${IDEMPROOF_POSTGRES_IMAGE:-postgres:18-alpine}
    command: ["postgres", "-c", "fsync=off", "-c", "max_connections=200"]
    network_mode: none
    environment: { POSTGRES_USER: postgres, POSTGRES_DB: idemproof, POSTGRES_HOST_AUTH_METHOD: trust }
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=postgres", "--dbname=idemproof"]
      interval: 1s
      retries: 60

  toxiproxy:
    image: ${IDEMPROOF_TOXIPROXY_IMAGE:-ghcr.io/shopify/toxiproxy:2.12.0}
    command: ["-host=127.0.0.1", "-port=8474"]
    network_mode: "service:postgres"
    depends_on: [postgres]

  processor:
    <<: *node
    volumes: [".:/idemproof:ro"]
    command: ["node", "dist/harness/service/mocks/processor-process.js"]
    environment: { PORT: "3003" }
    depends_on: [postgres]
    healthcheck: *listens

  reference-0:
    <<: *reference
    environment: { <<: *settings, PORT: "3001", REPLICA: "0" }
    healthcheck: *listens

  reference-1:
    <<: *reference
    environment: { <<: *settings, PORT: "3002", REPLICA: "1" }
    healthcheck: *listens

  harness:
    <<: *node
    volumes: [".:/idemproof:ro", "${IDEMPROOF_REPORTS:-./reports/latest}:/reports"]
    command:
      - node
      - dist/harness/cli/main.js
      - run
      - targets/reference/compose.yaml
      - --quick
      - --toxiproxy=http://127.0.0.1:8474
      - --report-dir=/reports
    depends_on:
      reference-0: { condition: service_healthy }
      reference-1: { condition: service_healthy }
      toxiproxy: { condition: service_started }
