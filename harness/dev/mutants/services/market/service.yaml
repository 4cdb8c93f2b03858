# Defects that only a second route can show, in Node.js. Each route stays safe against its own requests.
mutate: [server.mjs]
start: exec node server.mjs
env: { BANK_URL: "${dependency.bank}" }
effects:
  - select balance from wallets
  - select stock from products
  - select total, status from orders
styles:
  states: [open, charging, paid, cancelled]
  words: [charges]
  secondCustomer: {}
  scales:
    more-routes:
      server.mjs:
        "total int,": "total int, note text, label text, wrapping text,"
        "async function handle(": |-
          for (const part of ["note", "label", "wrapping"])
            ROUTES[`/orders/:id/${part}`] = ({ id, body }) =>
              transaction(async (db) => {
                await locked(db, "orders", id);
                await db.query(`update orders set ${part} = $2 where id = $1`, [id, String(body.text)]);
              });

          async function handle(
      smoke.mjs:
        "const first = await order();": |-
          const first = await order();
          for (const part of ["note", "label", "wrapping"]) await send(`/orders/${first}/${part}`, { text: "blue" });
    smaller-amounts:
      server.mjs: { "(1, 700, 0)": "(1, 7, 0)" }
      smoke.mjs: { "quantity: 2 }": "quantity: 1 }" }
    larger-limits:
      smoke.mjs: { "quantity: 20 }": "quantity: 5000 }", "amount: 1500": "amount: 90000" }
defects:
  own-lock-order:
    does: pays from the wallet under another lock than the other routes of an order
    edits: { 'total } = await locked(db, "orders", id': 'total } = await locked(db, "orders", id, "own"' }
  own-lock-balance:
    does: tops up under another lock than a payment
    edits: { '{ balance } = await locked(db, "wallets", 1': '{ balance } = await locked(db, "wallets", 1, "own"' }
  own-lock-stock:
    does: books a delivery under another lock than an order
    edits: { '{ stock } = await locked(db, "products", 1': '{ stock } = await locked(db, "products", 1, "own"' }
  between-commits-pay:
    does: pays an order from the wallet while its card is charged
    edits:
      ') throw refusal(409, "too late to pay")': ' && status !== "charging") throw refusal(409, "too late to pay")'
  between-commits-cancel:
    does: cancels an order while its card is charged
    edits:
      ') throw refusal(409, "too late to cancel")': ' && status !== "charging") throw refusal(409, "too late to cancel")'
