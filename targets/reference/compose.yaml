# yaml-language-server: $schema=../../harness/target.schema.json
# The reference as docker-compose.yml runs it. It is already running, so Idemproof cannot pause or kill it.
name: reference-compose
urls: ["http://127.0.0.1:3001", "http://127.0.0.1:3002"]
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
    invalid: { amount: -1 }
    invalidStatus: [400]
    query: channel=phone
    slow: { headers: { lab-work-ms: "250" }, ms: 250 }
    fails: { headers: { lab-fail: before-effect } }
  create-refund:
    <<: *order
    request:
      method: POST
      path: /refunds
      body: { amount: 1999, currency: usd, item: book, reference: "${operation}" }
contract: { extends: strict, retentionMs: 7000, leaseMs: 1000 }
effects:
  sql: select ledger.id, reference as operation, amount, currency, item from ledger left join receipts using (charge)
  on: postgres://postgres@127.0.0.1:5432/idemproof
records:
  sql: select key, state from idempotency_keys
  on: postgres://postgres@127.0.0.1:5432/idemproof
