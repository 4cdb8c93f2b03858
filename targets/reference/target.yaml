# yaml-language-server: $schema=../../harness/target.schema.json
name: reference
start:
  command: exec node ../../dist/targets/reference/server.js
  env:
    PORT: "${port}"
    HTTP2_PORT: "${http2Port}"
    DATABASE_URL: "${postgres}"
    CALLERS: "alice-token=alice,alice-new-token=alice,bob-token=bob"
    LEASE_MS: 1000
    RETENTION_MS: 7000
    CLEAN_UP_EVERY_MS: 200
    WORK_MS: 20
    PROCESSOR_URL: "${processor}"
    PROCESSOR_TIMEOUT_MS: 500
    RECONCILE_EVERY_MS: 250
    LAB: "on"
    FAILPOINTS_URL: "${failpoints}"
    REPLICA: "${replica}"
  beside:
    reconciler: exec node ../../dist/targets/reference/reconciler.js
  redeploy:
    env: { FINGERPRINT_VERSION: 2 }
  sandbox: true
  replicas: 2
  ready: GET /health
http2: "${http2Port}"
arrival: { header: lab-arrived-micros, answered: lab-answered-micros }
callers:
  alice:
    headers: { authorization: Bearer alice-token }
    also: [{ headers: { authorization: Bearer alice-new-token } }]
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order: &order
    request:
      method: POST
      path: /orders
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
    large: { headers: { lab-answer-bytes: "16384" } }
    baseline: { path: /baseline/orders }
    failpoints:
      headers: { lab-failpoints: "${phases}" }
      phases:
        [before-claim, taking-over, claimed, before-effect, before-completion, before-commit, committed, replaying]
  create-refund:
    <<: *order
    request:
      method: POST
      path: /refunds
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
    baseline: { path: /baseline/refunds }
  create-charge:
    <<: *order
    request:
      method: POST
      path: /charges
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
    baseline: { path: /baseline/charges }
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
        - reconciling
  capture:
    setup:
      payment: { request: { path: /payments, body: { amount: 1999, reference: "${operation}" } }, value: /id }
    request: { method: POST, path: "/payments/${payment}/capture" }
    success: [201]
    slow: { headers: { lab-work-ms: "250" }, ms: 250 }
    fails: { headers: { lab-fail: before-effect } }
explore: { env: { WORK_MS: 0, CLEAN_UP_EVERY_MS: 3600000 } }
load: { env: { RETENTION_MS: 600000 }, retentionMs: 600000 }
contract: { extends: strict, retentionMs: 7000, leaseMs: 1000, levels: { no-blind-reexecution: must } }
effects:
  sql: select ledger.id, reference as operation, amount, currency, item from ledger left join receipts using (charge)
  on: postgres
records:
  sql: select key, state from idempotency_keys
  on: postgres
  fill: >-
    insert into idempotency_keys (scope, key, request_hash, state, recovery_point, lease_expires_at, created_at,
    expires_at, response_status, response_headers, response_body)
    select scope, '${prefix}' || gen_random_uuid(), request_hash, state, recovery_point, lease_expires_at, created_at,
    '${expiresAt}', response_status, response_headers, response_body
    from (select * from idempotency_keys where state = 'completed' limit 1) answered, generate_series(1, ${count})
