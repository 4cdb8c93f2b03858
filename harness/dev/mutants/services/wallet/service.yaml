# Row locks, an inbox, and a job that sends mails, in Fastify.
copy: { server.mjs: targets/examples/wallet/server.mjs, smoke.mjs: targets/examples/wallet/smoke.mjs }
mutate: [server.mjs]
start: exec node server.mjs
env: { MAIL_URL: "${dependency.mail}" }
effects: [select balance from wallets, "select amount, status from payments"]
variations:
  prefixed-ids:
    server.mjs: { "/wallets/:id/": "/wallets/wal_:id/", "/payments/:id/": "/payments/pay_:id/" }
    smoke.mjs: { "${wallet.id}/": "wal_${wallet.id}/", "${payment.id}/": "pay_${payment.id}/" }
  key-in-body:
    server.mjs: { 'headers: { "idempotency-key": key }, body: { amount }': "body: { amount, request_id: key }" }
    smoke.mjs: { '}, { "idempotency-key":': ", request_id:" }
styles:
  states: [paid, refunded]
  words: [transfer, received, to]
  secondCustomer: { '"ann"': '"bea"' }
  scales:
    more-routes:
      server.mjs:
        "balance int default 0": "balance int default 0, note text, label text, colour text"
        "const app = Fastify();": |-
          const app = Fastify();
          for (const part of ["note", "label", "colour"])
            app.post(`/wallets/:id/${part}`, ({ params, body }) =>
              one(pool, `update wallets set ${part} = $2 where id = $1`, params.id, String(body.text)).then(() => ({})),
            );
      smoke.mjs:
        "const payment =": |-
          for (const part of ["note", "label", "colour"]) await send(`/wallets/${wallet.id}/${part}`, { text: "blue" });
          const payment =
    smaller-amounts:
      smoke.mjs: { "amount: 300": "amount: 3" }
    larger-limits:
      smoke.mjs: { "amount: 1000": "amount: 500000", "balance, 1000": "balance, 500000" }
  answers:
    journeys.smoke.differentRequest:
      POST /webhooks/bank: ignored
harmless:
  lock-0e39: Two workers may send one mail, but with the same provider key.
  condition-a302: Two workers may send one mail, but with the same provider key.
  unique-4ebc: The lock of the wallet is a second guard, because the lookup of the key comes after it.
  check-8ac8: An idle poll throws an error, which is logged.
  swallow-17e6: A `begin` fails only with its connection, so the next statement fails too.
  swallow-5dee: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-a148: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-fe89: The mail is due again, and is sent with the same provider key.
  swap-e62b: A refusal rolls the mail back.
  swap-1cd8: Both steps are in one transaction, and neither depends on the other.
unrelated:
  check-41ee: A single payment may exceed the balance.
missed:
  transaction-1b5e: It needs a second connection, so enough requests at once deadlock the pool. A journey sends at most three.
