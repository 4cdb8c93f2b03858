name: parse-server
versions: { parse-server: "9.10.0" }
start:
  install: cmp -s package-lock.json node_modules/installed || (npm ci --ignore-scripts && cp package-lock.json node_modules/installed)
  prepareMs: 900000
  files:
    parse.json: |
      {
        "appId": "shop", "masterKey": "only-for-this-test", "allowClientClassCreation": true,
        "host": "127.0.0.1", "port": ${port}, "databaseURI": "${postgres}",
        "idempotencyOptions": { "paths": ["classes/.*"], "ttl": 300 }
      }
  command: exec node_modules/.bin/parse-server ${files}/parse.json
  env: { PARSE_SERVER_LOGS_FOLDER: "${scratch}" }
  ready: GET /parse/health
  readyMs: 120000
callers:
  anyone:
    headers: { x-parse-application-id: shop }
    setup: # the first object creates the table
      first: { request: { path: /parse/classes/Purchase, body: { amount: 1, reference: first } } }
operations:
  create-purchase:
    request: { method: POST, path: /parse/classes/Purchase, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: [/amount]
    invalid: { amount: much }
contract:
  extends: neutral
  key: { placement: { header: X-Parse-Request-Id } }
  fingerprint: none
  replay: { statuses: [{ status: 400, pointer: /code, value: "159" }] } # "Duplicate request"
  retentionMs: 300000
effects: { sql: 'select "objectId", reference as operation, amount from "Purchase"', on: postgres }
