# yaml-language-server: $schema=../../../harness/target.schema.json
name: box-office
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
callers:
  ann: { headers: { authorization: Bearer ann-token } }
  ben: { headers: { authorization: Bearer ben-token } }
operations:
  pay:
    setup:
      invoice: { request: { path: /invoices, body: { note: "${operation}", amount: 1999 } }, value: /id }
    request: { path: "/invoices/${invoice}/pay" }
    once: invoice
  billing:
    setup:
      membership: { request: { path: /memberships, body: { name: "${operation}", fee: 900 } } }
    request: { path: /cron/billing }
    scheduled: true
  ann-books: { request: { path: "/shows/${show}/tickets" }, caller: ann }
  ben-books: { request: { path: "/shows/${show}/tickets" }, caller: ben }
related:
  last-seat:
    setup:
      show: { request: { path: /shows, body: { title: "${operation}", price: 4500, seats: 1 } }, value: /id }
    race: [ann-books, ben-books]
    winners: 1
rules:
  paid-in-full: >
    select id as invoice_id, amount from invoices where status = 'paid'
    and amount > (select coalesce(sum(amount), 0) from payments where invoice_id = invoices.id)
tables: { undecided: inconclusive }
