# yaml-language-server: $schema=../../../harness/target.schema.json
name: takeover-ignores-payload
start:
  command: exec node ../../../dist/targets/zoo/takeover-ignores-payload/server.js
  env:
    PORT: "${port}"
    HTTP2_PORT: "${http2Port}"
    DATABASE_URL: "${postgres}"
    CALLERS: "alice-token=alice,alice-new-token=alice,bob-token=bob"
    LEASE_MS: 1000
    RETENTION_MS: 60000 # On a busy machine a sequence takes many seconds, and its keys must outlive it.
    CLEAN_UP_EVERY_MS: 200
    WORK_MS: 20
    PROCESSOR_URL: "${processor}"
    PROCESSOR_TIMEOUT_MS: 500
    LAB: "on"
    FAILPOINTS_URL: "${failpoints}"
    REPLICA: "${replica}"
  replicas: 2
  ready: GET /health
  sandbox: true
http2: "${http2Port}"
arrival: { header: lab-arrived-micros, answered: lab-answered-micros }
callers:
  alice:
    headers: { authorization: Bearer alice-token }
    also: [{ headers: { authorization: Bearer alice-new-token } }]
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-charge:
    request:
      method: POST
      path: /charges
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
    success: [201]
    outcome: { /amount: 2999, /currency: eur, /item: Book, /reference: "${operation}-b" }
    equal:
      - currency: USD
      - raw: '{"amount":1999.0,"currency":"usd","item":"book","reference":"${operation}"}'
      - raw: '{"amount":1.999e3,"currency":"usd","item":"b\u006fok","reference":"${operation}"}'
      - raw: '{"amount":1999,"item":"book","reference":"${operation}"}'
    different:
      - - raw: '{"amount":9007199254740993,"currency":"usd","item":"book","reference":"${operation}"}'
        - raw: '{"amount":9007199254740992,"currency":"usd","item":"book","reference":"${operation}"}'
    invalid: { amount: -1 }
    invalidStatus: [400]
    query: channel=phone
    slow: { headers: { lab-work-ms: "250" }, ms: 250 }
    fails: { headers: { lab-fail: before-effect } }
    downstream: true
    failpoints:
      headers: { lab-failpoints: "${phases}" }
      phases:
        - before-claim
        - taking-over
        - claimed
        - intent-recorded
        - downstream-called
        - outcome-recorded
        - before-completion
        - before-commit
        - committed
        - replaying
explore: { env: { WORK_MS: 0, CLEAN_UP_EVERY_MS: 3600000 } }
contract: { extends: strict, retentionMs: 60000, leaseMs: 1000, levels: { no-blind-reexecution: must } }
effects:
  sql: select ledger.id, reference as operation, amount, currency, item from ledger left join receipts using (charge)
  on: postgres
records:
  sql: select key, state from idempotency_keys
  on: postgres
