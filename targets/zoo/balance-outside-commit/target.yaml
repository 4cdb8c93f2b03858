# yaml-language-server: $schema=../../../harness/target.schema.json
name: balance-outside-commit
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", REDIS_URL: "${redis}" }
  ready: GET /health
  sandbox: true
deliveries:
  payment-succeeded:
    webhook: POST /hooks/payments
    id: /id
    body: { id: "${message}", type: payment.succeeded, reference: "${operation}", amount: 1999 }
    sign: { scheme: standard-webhooks, secret: secret-of-the-sender }
effects: { sql: "select id, reference as operation, amount from payments", on: postgres }
