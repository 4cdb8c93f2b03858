# yaml-language-server: $schema=../../../harness/target.schema.json
name: statement-retried-alone
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${mysql}" }
  ready: GET /health
  sandbox: true
operations:
  pay:
    request: { method: POST, path: /payments, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
contract: { extends: neutral }
