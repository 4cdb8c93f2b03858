# yaml-language-server: $schema=../../../../harness/target.schema.json
name: orders-bullmq
start:
  install: test -d node_modules || npm install --no-package-lock
  migrate: node main.mjs migrate
  command: exec node main.mjs api
  beside: { worker: exec node main.mjs worker }
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", REDIS_URL: "${redis}", MAIL_URL: "${dependency.mail}" }
  ready: GET /health
  sandbox: true
work: { comesBackMs: 5000, several: [worker] } # lockDuration, and then two checks for stalled jobs
dependencies:
  mail: { atMostOnce: false, respond: { "POST /send": { status: 202, body: { id: "${id}" } } } }
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
contract: { extends: neutral, leaseMs: 2000 } # idle_in_transaction_session_timeout
tables: { undecided: inconclusive, ignore: ["redis:bull:mail:*"] } # a job may be sent again
