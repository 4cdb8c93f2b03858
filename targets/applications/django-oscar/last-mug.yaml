# A shorter run than target.yaml: Ann buys before the recording, so the journey has one customer and fewer rivals.
name: django-oscar
versions: { django-oscar: "4.2.1" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  migrate: { command: .venv/bin/python seed.py, inputs: [requirements.txt, settings.py, seed.py] }
  seed: IDEMPROOF_URL=http://127.0.0.1:${port} .venv/bin/python smoke.py ann
  prepareMs: 1800000
  command: exec .venv/bin/gunicorn shop --threads 8 --bind 127.0.0.1:${port} --timeout 120 --log-level warning --no-control-socket
  env:
    DJANGO_SETTINGS_MODULE: settings
    DATABASE_URL: "${postgres}"
    SMTP_URL: "${dependency.smtp}"
    MEDIA_ROOT: "${scratch}"
  ready: GET /accounts/login/
  readyMs: 120000
dependencies:
  smtp: { preset: smtp }
journeys:
  smoke: { command: .venv/bin/python smoke.py ben }
