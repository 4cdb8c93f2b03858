# yaml-language-server: $schema=../../../harness/target.schema.json
name: bookings-race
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
  ann-books: { request: { path: /bookings, body: { show: "${show}", guest: ann } } }
  ben-books: { request: { path: /bookings, body: { show: "${show}", guest: ben } } }
related:
  last-seat:
    setup:
      show: { request: { path: /shows, body: { title: "${operation}", seats: 1 } }, value: /id }
    race: [ann-books, ben-books]
    winners: 1
tables: { ignore: [idempotency_keys] }
