# yaml-language-server: $schema=../../../harness/target.schema.json
name: throttle-taken-for-decline
start:
  command: exec node server.mjs
  env:
    PORT: "${port}"
    DATABASE_URL: "${postgres}"
    STRIPE_API_BASE: "${dependency.stripe}"
    MAIL_URL: "${dependency.mail}"
  ready: GET /health
  sandbox: true
dependencies:
  stripe: { preset: stripe }
  mail: { atMostOnce: true, respond: { "POST /send": { status: 202, body: { id: "${id}" } } } } # a crash may lose a receipt
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  pay:
    request: { method: POST, path: /payments, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
  refund:
    setup:
      payment: { request: { path: /payments, body: { amount: 5000, reference: setup } }, value: /payment }
    request: { method: POST, path: "/payments/${payment}/refunds", body: { amount: 500, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 700 }
contract:
  extends: strict
  scope: { query: undocumented }
  replay: { headers: [content-type] }
  inFlight: { answers: [] } # a duplicate waits for the first response
  mismatchInFlight: [{ status: 422 }]
  stored: { validation: [released], declined: [stored] }
  leaseMs: 1000 # idle_in_transaction_session_timeout
effects: { sql: "select id, reference as operation, amount from ledger", on: postgres }
tables: { undecided: inconclusive }
