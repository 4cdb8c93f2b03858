# yaml-language-server: $schema=../../../harness/target.schema.json
name: redis-expiry
start:
  command: exec node ../../../dist/targets/stores/redis-expiry/server.js
  env:
    PORT: "${port}"
    HTTP2_PORT: "${http2Port}"
    DATABASE_URL: "${postgres}"
    REDIS_URL: "${redis}"
    CALLERS: "alice-token=alice,alice-new-token=alice,bob-token=bob"
    LEASE_MS: 1000
    RETENTION_MS: 7000
    CLEAN_UP_EVERY_MS: 200
    WORK_MS: 20
    LAB: "on"
    FAILPOINTS_URL: "${failpoints}"
    REPLICA: "${replica}"
  redeploy:
    env: { FINGERPRINT_VERSION: 2 }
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
      phases: [before-claim, claimed, before-effect, before-completion, before-commit, committed, replaying]
  create-refund:
    <<: *order
    request:
      method: POST
      path: /refunds
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
    baseline: { path: /baseline/refunds }
contract: { extends: strict, retentionMs: 7000, leaseMs: 1000 }
limits:
  - &twice
    harm: twice
    when: after-crash
    says: A process that ends between the effect and the stored response leaves a key that expires, and a retry executes
    source: targets/stores/README.md#other-stores
  - <<: *twice
    when: after-failure
    says: A response that cannot be stored is forgotten, and a retry executes
  - <<: *twice
    when: after-eviction
    says: Redis removes keys when its memory is full, and a retry executes
  - <<: *twice
    when: after-restart
    says: Redis without an append-only file forgets its keys in a restart, and a retry executes
  - <<: *twice
    when: after-failover
    says: A replica that takes over may not know the last keys, and a retry executes
effects: { sql: "select id, reference as operation, amount, currency, item from ledger", on: postgres }
