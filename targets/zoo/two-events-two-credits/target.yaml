# yaml-language-server: $schema=../../../harness/target.schema.json
name: two-events-two-credits
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", STRIPE_API_BASE: "${dependency.stripe}" }
  ready: GET /health
  sandbox: true
dependencies:
  stripe: { preset: stripe, webhook: { route: POST /webhooks/stripe, secret: whsec_example } }
operations:
  subscribe:
    request: { method: POST, path: /memberships, body: { amount: 900, reference: "${operation}" } }
contract: { extends: neutral, leaseMs: 1000 }
tables: { undecided: inconclusive, ignore: [idempotency_keys] } # it holds hashes of the keys, which a run does not recognise
