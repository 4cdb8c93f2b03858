# A key that stays locked during the call to Stripe, in Node.js.
copy: { server.mjs: targets/examples/payments/server.mjs, service.mjs: targets/examples/payments/service.mjs }
mutate: [service.mjs]
start: exec node server.mjs
env: { STRIPE_API_BASE: "${dependency.stripe}", MAIL_URL: "${dependency.mail}" }
answers: { dependencies.mail.atMostOnce: true } # a crash may lose a receipt
effects: ["select kind, amount from ledger", select caller from payments]
styles:
  words: [payment, refund]
  keep: [amount, body, made.id, '"refunds"']
harmless:
  check-ae09: Another payload gets 500 in place of 422, and has no effect.
  key-2fbc: Stripe refuses a key that another route has used, so the client gets 422, and nothing is booked.
  swallow-314f: The receipt already ignores its errors.
  swallow-a449: The receipt already ignores its errors.
  swallow-dbac: A `begin` fails only with its connection, so the next statement fails too.
  swallow-2384: A replay writes nothing, so its commit changes nothing.
  swap-2f91: A replay writes nothing, so its commit changes nothing.
  swallow-3383: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
unrelated:
  swap-2746: A declined card gets 500 in place of 402.
  condition-b539: A user may refund the payment of another one.
  check-394b: An unknown payment gets 500 in place of 404.
  check-8cfb: A declined card gets 500 in place of 402.
  check-6962: Each refund is also stored as a payment.
  swap-480d: Each refund is also stored as a payment.
missed:
  key-de0e: A valid request keeps getting 500 if another user or route has its key. A run takes a 5xx there for an unknown result.
  key-ec72: A valid request keeps getting 500 if another user or route has its key. A run takes a 5xx there for an unknown result.
