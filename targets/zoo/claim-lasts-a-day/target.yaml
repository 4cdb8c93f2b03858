# yaml-language-server: $schema=../../../harness/target.schema.json
name: claim-lasts-a-day
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
contract: { extends: neutral }
tables: { undecided: inconclusive }
