# A table of keys in one transaction, in FastAPI.
copy: { main.py: targets/examples/fastapi/main.py, smoke.mjs: harness/dev/mutants/services/keys-go/smoke.mjs }
mutate: [main.py]
install: python3 -m venv .venv && .venv/bin/pip install --quiet 'psycopg[binary,pool]>=3.2,<4' 'fastapi>=0.115,<1' 'uvicorn>=0.34,<1'
start: exec .venv/bin/python -m uvicorn main:app --host 127.0.0.1 --port $PORT --log-level warning
effects: [select count(*) from orders, select sum(amount) from orders]
harmless:
  swap-3756: A key that comes again after its 24 hours gets 500 in place of a second order. Nothing is booked or lost.
  condition-48d4: It deletes more keys, but only expired ones.
  condition-cb9c: It deletes more keys, but only expired ones.
  swallow-3faf: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
missed:
  key-ebca: A valid request keeps getting 500 if another user or route has its key. A run takes a 5xx there for an unknown result.
