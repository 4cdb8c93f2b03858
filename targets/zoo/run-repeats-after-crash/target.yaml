# yaml-language-server: $schema=../../../harness/target.schema.json
name: run-repeats-after-crash
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
operations:
  billing:
    setup:
      membership: { request: { path: /memberships, body: { name: "${operation}", fee: 900 } } }
    request: { path: /cron/billing }
    scheduled: true
