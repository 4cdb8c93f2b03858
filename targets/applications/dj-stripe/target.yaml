name: dj-stripe
versions: { dj-stripe: "2.11.0" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  migrate: { command: .venv/bin/python shop.py migrate, inputs: [requirements.txt, shop.py] }
  prepareMs: 1800000
  command: exec .venv/bin/gunicorn shop --threads 8 --bind 127.0.0.1:${port} --log-level warning
  env: { DATABASE_URL: "${postgres}", STRIPE_API_HOST: "${dependency.stripe}" }
  ready: GET /health
dependencies:
  stripe: { preset: stripe, respond: { "GET /v1/account": { body: { id: acct_1, object: account } } } }
deliveries:
  paid:
    webhook: POST /stripe/webhook/00000000-0000-4000-8000-000000000001/
    id: /id
    body:
      id: "${message}"
      object: event
      type: payment_intent.succeeded
      livemode: false
      api_version: "2025-03-31.basil"
      created: 1700000000
      data: { object: { id: "pi_${operation}", object: payment_intent, amount: 1999, description: "${operation}" } }
    sign: { scheme: stripe, secret: whsec_test_secret }
effects: { sql: "select id, note as operation from shipments", on: postgres }
tables: { ignore: [djstripe_webhookeventtrigger] } # one row for each delivery
