# yaml-language-server: $schema=../../../harness/target.schema.json
# Needs Docker and the package testcontainers: see docs/guides/starting.md.
name: orders-compose
start:
  compose: { file: compose.yaml, service: api, port: 3000 }
  ready: GET /health
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
contract:
  extends: neutral
  leaseMs: 1000 # idle_in_transaction_session_timeout
effects: { sql: "select id, reference as operation, amount from orders", on: postgres }
tables: { undecided: inconclusive }
