# yaml-language-server: $schema=../../../harness/target.schema.json
name: check-then-pay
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
