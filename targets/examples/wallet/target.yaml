# yaml-language-server: $schema=../../../harness/target.schema.json
name: wallet
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", MAIL_URL: "${dependency.mail}" }
  ready: GET /health
  sandbox: true
dependencies:
  mail: { key: { header: Idempotency-Key }, respond: { POST /mails: { body: { id: "${id}" } } } }
journeys:
  smoke: { command: node smoke.mjs }
tables: { undecided: inconclusive }
