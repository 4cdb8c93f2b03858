# yaml-language-server: $schema=../../../harness/target.schema.json
# For `npm run demo`: the wallet with a bug in its refunds. It needs no download and no installed server.
name: wallet
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", MAIL_URL: "${dependency.mail}", BUGS: refund }
  ready: GET /health
  sandbox: true
  toxiproxy: false
dependencies:
  mail: { key: { header: Idempotency-Key }, respond: { POST /mails: { body: { id: "${id}" } } } }
journeys:
  smoke: { command: node smoke.mjs }
