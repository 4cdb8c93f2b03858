# A lease, a result, and a balance in Redis, with a Lua script.
copy:
  wallet/server.mjs: targets/stores/redis-wallet/server.mjs
  wallet/wallet.mjs: targets/stores/redis-wallet/wallet.mjs
  plain/serve.mjs: targets/stores/plain/serve.mjs
mutate: [wallet/wallet.mjs, wallet/server.mjs, plain/serve.mjs]
start: exec node wallet/server.mjs
env: { REDIS_URL: "${redis}" }
variations:
  cache:
    wallet/wallet.mjs:
      "const token =": |-
        if (!(await send(["GET", "rate:eur"]))) await send(["SET", "rate:eur", "108", "EX", "60"]);
        const token =
styles:
  words: [claim, result, balance, fingerprint, id]
  secondCustomer: { desk: lamp }
harmless:
  lock-836e: A duplicate may take the claim. The script credits only if its `SET NX` of the result succeeds.
  check-2d35: Each duplicate runs the script. The script credits only if its `SET NX` of the result succeeds.
  condition-9e78: A former owner may finish. The script credits only if its `SET NX` of the result succeeds.
  check-c385: A duplicate in flight gets 503 in place of 409, and retries.
  key-efc9: All keys share one lease of a second, so another request gets 409 and retries.
  swallow-e5f8: The response depends on the stored result. Without one it is 409, and the client retries.
unrelated:
  key-83c3: Each payment goes to one shared balance.
missed:
  key-c471: All keys share one result. A new key leaves its claim behind, and so looks like a stored key whose request rightly does nothing.
