# Completes a cart. `medusa start` listens on every interface, and has no option against that.
name: medusa-complete-cart
versions: { medusa: "1.20.11" }
start:
  install: cmp -s package-lock.json node_modules/installed || (npm ci --ignore-scripts && cp package-lock.json node_modules/installed)
  migrate:
    { command: node_modules/.bin/medusa seed -f seed.json, inputs: [package-lock.json, medusa-config.js, seed.json] }
  prepareMs: 1800000
  command: exec node_modules/.bin/medusa start --port ${port}
  env: { DATABASE_URL: "${postgres}", MEDUSA_DISABLE_TELEMETRY: true }
  ready: GET /health
  readyMs: 180000
operations:
  complete-cart:
    setup:
      cart:
        request: { path: /store/carts, body: { region_id: reg_us, items: [{ variant_id: variant_book, quantity: 1 }] } }
        value: /cart/id
      buyer: { request: { path: "/store/carts/${cart}", body: { email: buyer@example.com } } }
      payment: { request: { path: "/store/carts/${cart}/payment-sessions" } }
    request: { method: POST, path: "/store/carts/${cart}/complete" }
    success: [200]
    answer: { id: /data/id }
contract: { extends: neutral, fingerprint: none, inFlight: { answers: [409] } }
effects: { sql: 'select id, cart_id as operation from "order"', on: postgres }
totals: { sql: "select cart_id as operation, count(*) as payments from payment group by 1", on: postgres }
