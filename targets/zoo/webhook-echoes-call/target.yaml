# yaml-language-server: $schema=../../../harness/target.schema.json
name: webhook-echoes-call
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", STRIPE_API_BASE: "${dependency.stripe}" }
  ready: GET /health
  sandbox: true
dependencies:
  stripe: { preset: stripe, webhook: { route: POST /webhooks/stripe, secret: whsec_example } }
operations:
  refund:
    setup:
      order: { request: { path: /orders, body: { amount: 5000, reference: "${operation}" } }, value: /order }
    request: { method: POST, path: "/orders/${order}/refunds", body: { amount: 500, reference: "${operation}" } }
contract: { extends: neutral, leaseMs: 1000 }
tables: { undecided: inconclusive, ignore: [idempotency_keys] } # it holds hashes of the keys, which a run does not recognise
