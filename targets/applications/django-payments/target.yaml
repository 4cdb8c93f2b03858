name: django-payments
versions: { django-payments: "4.1.0" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  migrate: { command: .venv/bin/python -c "import shop; shop.migrate()", inputs: [requirements.txt, shop.py] }
  prepareMs: 1800000
  command: exec .venv/bin/gunicorn shop --threads 8 --bind 127.0.0.1:${port} --log-level warning --no-control-socket
  env: { DATABASE_URL: "${postgres}", STRIPE_API_BASE: "${dependency.stripe}" }
  ready: GET /health
  readyMs: 60000
dependencies:
  stripe:
    preset: stripe
    webhook:
      route: POST /payments/process/stripe/
      secret: whsec_test_secret
      events: [checkout.session.completed, checkout.session.expired]
operations:
  pay:
    setup:
      order: &order { request: { path: /orders, body: { note: "${operation}" } }, value: /token }
    request: { method: POST, path: "/orders/${order}/pay" }
  refund:
    setup:
      order: *order
      paid: { request: { path: "/orders/${order}/pay" } }
    request: { method: POST, path: "/orders/${order}/refund" }
contract: neutral
