# Like target.yaml, but the handler makes a new id each time that Restate repeats its step.
name: restate-naive
versions: { restate-server: "1.7.12", restate-sdk: "1.17.2" }
start:
  install: cmp -s package-lock.json node_modules/installed || (npm ci --ignore-scripts && cp package-lock.json node_modules/installed)
  command: NAIVE=1 node handler.js & exec node_modules/.bin/restate-server --no-logo
  seed: |
    curl -sS --fail --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:${port.admin}/deployments \
      -H 'content-type: application/json' -d '{"uri": "http://127.0.0.1:${port.handler}"}'
  env:
    DATABASE_URL: "${postgres}"
    HANDLER_PORT: "${port.handler}"
    RESTATE_BASE_DIR: "${scratch}"
    RESTATE_NODE_NAME: one
    RESTATE_DEFAULT_NUM_PARTITIONS: 2
    RESTATE_DISABLE_TELEMETRY: true
    RESTATE_LISTEN_MODE: tcp
    RESTATE_ADVERTISED_HOST: 127.0.0.1
    RESTATE_BIND_ADDRESS: "127.0.0.1:${port.fabric}"
    RESTATE_ADMIN__BIND_ADDRESS: "127.0.0.1:${port.admin}"
    RESTATE_INGRESS__BIND_ADDRESS: "127.0.0.1:${port}"
  replicas: 1 # a cluster needs the addresses of its peers
  ready: GET /restate/health
  readyMs: 60000
operations:
  create-order:
    request: { method: POST, path: /orders/create, body: { amount: 1999, reference: "${operation}" } }
    success: [200]
    outcome: [/amount]
    invalid: { amount: -1 }
contract:
  extends: neutral
  fingerprint: none
  replay: { body: verbatim }
  inFlight: { answers: [] } # a duplicate waits
  stored: { validation: [stored] }
  retentionMs: 86400000
effects: { sql: "select id, reference as operation, amount from orders", on: postgres }
