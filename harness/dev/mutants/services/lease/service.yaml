# A lease with a fencing token and a provider, in Python.
copy: { web.py: harness/dev/mutants/services/web.py }
mutate: [main.py]
install: python3 -m venv .venv && .venv/bin/pip install --quiet 'psycopg[binary,pool]>=3.2,<4'
start: exec .venv/bin/python main.py
env: { PAYMENTS_URL: "${dependency.payments}" }
effects: ["select rider, amount from rides"]
variations:
  tracing:
    web.py:
      "status, result = handle": |-
        db.execute("select set_config('app.trace', %s, false)", (self.headers.get("x-request-id"),))
                            status, result = handle
    main.py: { "charge text": "charge text, trace text default current_setting('app.trace', true)" }
    client.mjs: { '"application/json" }': '"application/json", "x-request-id": randomUUID() }' }
  key-in-body:
    main.py: { 'headers.get("idempotency-key")': 'body.get("request_id")' }
    client.mjs: { 'headers["idempotency-key"]': body.request_id }
styles:
  states: [started, finished]
  words: [charges, customer]
  keep: ['(response)["id"]']
harmless:
  condition-866d: A former owner may end the lease of its successor. The provider key prevents a second charge, and the token a second ride.
  condition-a48c: A duplicate takes over at once. The provider key prevents a second charge, and the token a second ride.
  check-770e: A duplicate goes on without the lease. The provider key prevents a second charge, and the token a second ride.
  swallow-7012: The request still fails, and its lease ends by itself.
  swap-b6c9: Another payload may renew an expired lease before its 422. The retry only waits longer.
  swap-9a01: A lost fence raises an error, which rolls the ride back.
