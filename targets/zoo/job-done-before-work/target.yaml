# yaml-language-server: $schema=../../../harness/target.schema.json
name: job-done-before-work
start:
  directory: ../../examples/jobs/celery
  install: test -x .venv/bin/celery || (python3 -m venv .venv && .venv/bin/pip install --quiet -r requirements.txt)
  migrate: .venv/bin/python tasks.py
  command: exec .venv/bin/gunicorn api:app --bind 127.0.0.1:$PORT --threads 20 --log-level warning
  beside:
    worker: >-
      PYTHONPATH=../../../zoo/job-done-before-work
      exec .venv/bin/celery --app worker worker --concurrency 2 --without-mingle --without-gossip
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", REDIS_URL: "${redis}", STRIPE_API_BASE: "${dependency.stripe}" }
  ready: GET /health
  sandbox: true
work: { comesBackMs: 5000, several: [worker] } # visibility_timeout, and the start of a worker
dependencies:
  stripe: { preset: stripe }
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
contract: { extends: neutral, leaseMs: 2000 } # idle_in_transaction_session_timeout
tables: { undecided: inconclusive, ignore: ["redis:celery"] } # a job may be sent again
