# Requests without keys and a transactional outbox, in Node.js.
mutate: [server.mjs]
start: exec node server.mjs
env: { WAREHOUSE_URL: "${dependency.warehouse}" }
effects: [select stock from products, "select quantity, status from orders"]
variations:
  tracing:
    server.mjs:
      "product_id int": "product_id int, trace text"
      "quantity) values ($1, $2, $3)": "quantity, trace) values ($1, $2, $3, $4)"
      "[cart, product, quantity]": "[cart, product, quantity, trace]"
      "product, quantity })": "product, quantity }, trace)"
      "await json(request)": 'await json(request), request.headers["x-request-id"]'
    client.mjs: { '"application/json" }': '"application/json", "x-request-id": randomUUID() }' }
  prefixed-ids:
    server.mjs: { "{ id: made": '{ id: "ord_" + made', '(\d+)': 'ord_(\d+)' }
  cache:
    server.mjs:
      "create table": "create table if not exists rates (name text primary key, rate int, expires_at timestamptz); create table"
      'if (request.url === "/orders")': |-
        if ((await pool.query("select rate from rates where expires_at > now()")).rowCount === 0)
          await pool.query("insert into rates values ('eur', 108, now() + interval '60 s') on conflict (name) do update set expires_at = excluded.expires_at");
        if (request.url === "/orders")
styles:
  states: [placed, cancelled]
  words: [tasks, pick, restock]
  secondCustomer: { cart-17: cart-42 }
harmless:
  lock-0c42: Two relays may send one message, but with the same provider key.
  transaction-5d93: Two relays may send one message, but with the same provider key.
  transaction-eb1e: Two relays may send one message, but with the same provider key.
  swallow-17e6: A `begin` fails only with its connection, so the next statement fails too.
  swallow-40fe: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-2ab8: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-67c6: The message stays due, and is sent again with the same provider key.
  swap-a68e: Both steps are in one transaction, and neither depends on the other.
  swap-d11a: Both steps are in one transaction, and neither depends on the other.
  swap-4c49: Both steps are in one transaction, and neither depends on the other.
  swap-97a8: Both steps are in one transaction, and neither depends on the other.
unrelated:
  transaction-3da5: The relay waits for its own lock at its first message.
  condition-6d40: The relay never gets past its first message.
  check-dcce: A single order may exceed the stock.
  swap-b235: A single order for the last units is refused.
missed:
  transaction-e36f: It needs a second connection, so enough requests at once deadlock the pool. A journey sends at most three.
