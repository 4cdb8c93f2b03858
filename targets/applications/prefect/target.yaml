name: prefect
versions: { prefect: "3.9.1" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  migrate: { command: .venv/bin/prefect server database upgrade -y, inputs: [requirements.txt] }
  prepareMs: 1800000
  command: exec .venv/bin/prefect server start --host 127.0.0.1 --port ${port}
  env:
    PREFECT_SERVER_DATABASE_CONNECTION_URL: "postgresql+asyncpg://${postgres.user}:${postgres.password}@${postgres.host}:${postgres.port}/${postgres.database}"
    PREFECT_HOME: "${scratch}"
    PREFECT_API_BLOCKS_REGISTER_ON_START: false
    PREFECT_API_DATABASE_MIGRATE_ON_START: false
    PREFECT_SERVER_UI_ENABLED: false
    PREFECT_SERVER_ANALYTICS_ENABLED: false
    DO_NOT_TRACK: 1
  ready: GET /api/health
  readyMs: 180000
callers:
  anyone:
    setup:
      flow: { request: { path: /api/flows/, body: { name: billing } }, value: /id }
operations:
  create-flow-run:
    request:
      method: POST
      path: /api/flow_runs/
      body: { flow_id: "${flow}", name: "${operation}", parameters: { amount: 5 } }
    success: [201, 200]
    outcome: [/parameters/amount]
    invalid: { flow_id: none }
contract:
  extends: neutral
  key: { placement: { body: /idempotency_key } }
  fingerprint: none
  inFlight: { answers: [] } # a duplicate waits
  stored: { validation: [released], failedBeforeEffect: [released] }
effects: { sql: "select id, name as operation from flow_run", on: postgres }
