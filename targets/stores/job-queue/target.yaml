# yaml-language-server: $schema=../../../harness/target.schema.json
name: job-queue
start:
  command: exec node ../../../dist/targets/stores/job-queue/server.js
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-payout:
    request: { method: POST, path: /payouts, body: { amount: 1999, reference: "${operation}" } }
    success: [202]
    pending:
      { status: 202, follow: header:location, final: { pointer: /state, values: [done, failed] }, withinMs: 3000 }
    outcome: { /amount: 200000 } # its job fails
    invalid: { amount: -1 }
    answer: { job: /id, amount: /amount }
contract:
  extends: strict
  replay: { body: current-state, marker: null }
  inFlight: { answers: [] }
  stored: { validation: [released] }
  afterRetention: [kept]
  leaseMs: 1000
effects: { sql: "select job, reference as operation, amount from payouts", on: postgres }
