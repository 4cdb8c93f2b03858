# yaml-language-server: $schema=../../../harness/target.schema.json
name: refused-buyer-pays
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
callers:
  ann: { headers: { authorization: Bearer ann-token } }
  ben: { headers: { authorization: Bearer ben-token } }
operations:
  ann-books: { request: { path: "/shows/${show}/tickets" }, caller: ann }
  ben-books: { request: { path: "/shows/${show}/tickets" }, caller: ben }
related:
  last-seat:
    setup:
      show: { request: { path: /shows, body: { title: "${operation}", price: 4500, seats: 1 } }, value: /id }
    race: [ann-books, ben-books]
    winners: 1
