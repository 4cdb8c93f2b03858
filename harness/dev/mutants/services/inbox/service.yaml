# An inbox for webhooks, in Python.
copy: { web.py: harness/dev/mutants/services/web.py }
mutate: [main.py]
install: python3 -m venv .venv && .venv/bin/pip install --quiet 'psycopg[binary,pool]>=3.2,<4'
start: exec .venv/bin/python main.py
effects: ["select credit, plan from customers", select amount from receipts]
variations:
  cache:
    web.py:
      "status, result = handle": |-
        if not db.execute("select rate from rates where valid_until > now()").fetchone(): db.execute("insert into rates default values")
                            status, result = handle
    main.py:
      "create table": "create table if not exists rates (rate int default 108, valid_until timestamptz default now() + interval '60 s'); create table"
styles:
  words: [type, data, invoice, paid, changed]
  answers:
    journeys.smoke.differentRequest:
      POST /webhooks/billing: ignored
harmless:
  swap-5dec: Both steps are in one transaction, and neither depends on the other.
  swallow-6015: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
