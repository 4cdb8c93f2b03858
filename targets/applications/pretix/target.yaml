name: pretix
versions: { pretix: "2026.8.0" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  migrate:
    { command: .venv/bin/python -m pretix migrate && .venv/bin/python seed.py, inputs: [requirements.txt, seed.py] }
  prepareMs: 3600000
  command: exec .venv/bin/gunicorn pretix.wsgi --bind 127.0.0.1:${port} --threads 8 --timeout 120 --log-level warning
  env:
    DATA_DIR: "${scratch}"
    CELERY_BROKER_URL: memory:// # tasks run inside the request
    PRETIX_DATABASE_BACKEND: postgresql
    PRETIX_DATABASE_HOST: "${postgres.host}"
    PRETIX_DATABASE_PORT: "${postgres.port}"
    PRETIX_DATABASE_USER: "${postgres.user}"
    PRETIX_DATABASE_PASSWORD: "${postgres.password}"
    PRETIX_DATABASE_NAME: "${postgres.database}"
    PRETIX_DJANGO_SECRET: only-for-this-test
    PRETIX_PRETIX_URL: http://127.0.0.1
    PRETIX_PRETIX_ECB_RATES: "off"
  ready: GET /robots.txt # /healthcheck/ responds with 503 without Redis or memcached
  readyMs: 180000
callers: { a: { headers: { authorization: Token alice-token } }, b: { headers: { authorization: Token bob-token } } }
operations:
  create-order:
    request:
      method: POST
      path: /api/v1/organizers/demo/events/show/orders/
      body: { comment: "${operation}", payment_provider: manual, positions: [{ item: 1, price: "23.00" }] }
    invalid: { positions: [] }
contract: # what pretix documents under "Idempotency"
  extends: klarna-om # only the key counts, for 24 hours
  key: { placement: { header: X-Idempotency-Key } }
  inFlight: { answers: [409], retryAfter: required }
  stored: { validation: [stored], failedBeforeEffect: [released] }
patienceMs: 10000 # pretix asks for a retry after five seconds
effects: { sql: "select code, comment as operation from pretixbase_order", on: postgres }
records:
  sql: select idempotency_key as key, case when locked is null then 'completed' else 'locked' end as state from pretixapi_apicall
  on: postgres
