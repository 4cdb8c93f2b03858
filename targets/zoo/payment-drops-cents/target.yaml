# yaml-language-server: $schema=../../../harness/target.schema.json
name: payment-drops-cents
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
operations:
  pay:
    setup:
      invoice: { request: { path: /invoices, body: { note: "${operation}", amount: 1999 } }, value: /id }
    request: { path: "/invoices/${invoice}/pay" }
    once: invoice
rules:
  paid-in-full: >
    select id as invoice_id, amount from invoices where status = 'paid'
    and amount > (select coalesce(sum(amount), 0) from payments where invoice_id = invoices.id)
