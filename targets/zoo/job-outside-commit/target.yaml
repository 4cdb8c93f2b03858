# yaml-language-server: $schema=../../../harness/target.schema.json
name: job-outside-commit
start:
  directory: ../../examples/jobs/pg-boss
  install: test -d node_modules || npm install --no-package-lock
  migrate: node main.mjs migrate
  command: exec node ../../../zoo/job-outside-commit/server.mjs
  beside: { worker: exec node main.mjs worker }
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", STRIPE_API_BASE: "${dependency.stripe}" }
  ready: GET /health
  sandbox: true
work: { comesBackMs: 5000, several: [worker] } # expireInSeconds, and then the next maintenance
dependencies:
  stripe: { preset: stripe }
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
tables: { undecided: inconclusive }
