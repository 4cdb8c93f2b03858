# yaml-language-server: $schema=../../../harness/target.schema.json
name: bookings
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", PAY_URL: "${dependency.pay}" }
  ready: GET /health
  sandbox: true
dependencies:
  pay:
    key: { header: Idempotency-Key }
    required: ["POST /charges"]
    respond:
      POST /charges: { status: 201, body: { id: "${id}" } }
      POST /refunds: { status: 201, body: { id: "${id}" } }
operations:
  book:
    request: { method: POST, path: /bookings, body: { show: 1, guest: "${operation}" } }
    success: [201]
    compensated: { show: 2 } # it is sold out
contract:
  extends: neutral
  leaseMs: 1000 # idle_in_transaction_session_timeout
