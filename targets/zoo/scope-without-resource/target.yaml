# yaml-language-server: $schema=../../../harness/target.schema.json
name: scope-without-resource
start:
  command: exec node ../../../dist/targets/zoo/scope-without-resource/server.js
  env:
    PORT: "${port}"
    DATABASE_URL: "${postgres}"
    CALLERS: "alice-token=alice,bob-token=bob"
    LEASE_MS: 1000
    RETENTION_MS: 3600000
    WORK_MS: 20
  ready: GET /health
  sandbox: true
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  capture:
    setup:
      payment: { request: { path: /payments, body: { amount: 1999, reference: "${operation}" } }, value: /id }
    request: { method: POST, path: "/payments/${payment}/capture" }
    success: [201]
contract: { extends: strict, retentionMs: 3600000, leaseMs: 1000 }
effects: { sql: "select id, reference as operation, amount from ledger", on: postgres }
records: { sql: "select key, state from idempotency_keys", on: postgres }
