# yaml-language-server: $schema=../../../harness/target.schema.json
name: inbox-broker
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", AMQP_URL: "${amqp}" }
  ready: GET /health
  sandbox: true
deliveries:
  order-placed:
    queue: orders
    body: { reference: "${operation}", amount: 1999 }
effects: { sql: "select id, reference as operation, amount from orders", on: postgres }
