# Adds an item to a cart. `medusa start` listens on every interface, and has no option against that.
name: medusa-add-item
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
  add-item:
    setup:
      cart: { request: { path: /store/carts, body: { region_id: reg_us } }, value: /cart/id }
    request: { method: POST, path: "/store/carts/${cart}/line-items", body: { variant_id: variant_book, quantity: 1 } }
    success: [200]
contract: { extends: neutral, fingerprint: none, inFlight: { answers: [409] } }
effects: { sql: "select id, cart_id as operation from line_item", on: postgres }
totals: { sql: "select cart_id as operation, sum(quantity) as quantity from line_item group by 1", on: postgres }
