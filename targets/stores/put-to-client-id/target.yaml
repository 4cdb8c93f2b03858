# yaml-language-server: $schema=../../../harness/target.schema.json
name: put-to-client-id
start:
  command: exec node ../../../dist/targets/stores/put-to-client-id/server.js
  env:
    PORT: "${port}"
    DATABASE_URL: "${postgres}"
    CALLERS: "alice-token=alice,alice-new-token=alice,bob-token=bob"
    LEASE_MS: 1000
    RETENTION_MS: 7000
    CLEAN_UP_EVERY_MS: 200
    WORK_MS: 20
    LAB: "on"
  replicas: 2
  ready: GET /health
  sandbox: true
arrival: { header: lab-arrived-micros, answered: lab-answered-micros }
callers:
  alice:
    headers: { authorization: Bearer alice-token }
    also: [{ headers: { authorization: Bearer alice-new-token } }]
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request:
      method: PUT
      path: /orders/${key}
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
    success: [200]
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
    slow: { headers: { lab-work-ms: "250" }, ms: 250 }
    baseline: { path: /baseline/client-orders }
    fails: { headers: { lab-fail: before-effect } }
contract:
  extends: strict
  # The client makes the id of its order, and the order itself is the record: there is nothing that could expire.
  key:
    { placement: { path: "${key}" }, format: uuid, maxLength: undocumented, missing: [400, 404], malformed: [400, 404] }
  scope: { caller: [separate], endpoint: undocumented, query: [shared] }
  replay: { headers: [content-type], marker: null }
  inFlight: { answers: [], retryAfter: optional }
  mismatch: [409]
  mismatchInFlight: [409]
  stored: { validation: [released], failedBeforeEffect: [released] }
  retentionMs: undocumented
  afterRetention: undocumented
  leaseMs: 1000
  internalHeaders: []
effects: { sql: "select id, reference as operation, amount, currency, item from client_orders", on: postgres }
