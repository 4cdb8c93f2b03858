# yaml-language-server: $schema=../../../harness/target.schema.json
name: checkout-python
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  command: exec .venv/bin/python shop.py
  env:
    PORT: "${port}"
    DATABASE: "${scratch}/shop.db"
    STRIPE_API_BASE: "${dependency.stripe}"
    STRIPE_WEBHOOK_SECRET: whsec_example
  ready: GET /health
  sandbox: true
dependencies:
  stripe: { preset: stripe, webhook: { route: POST /webhooks/stripe, secret: whsec_example } }
operations:
  subscribe:
    request: { method: POST, path: /accounts, body: { name: "${operation}" } }
  cancel:
    setup:
      account: { request: { path: /accounts, body: { name: "${operation}" } }, value: /account }
    request: { method: DELETE, path: "/accounts/${account}/subscription" }
contract: { extends: neutral }
tables: { undecided: inconclusive }
