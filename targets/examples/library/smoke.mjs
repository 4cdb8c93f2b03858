// Two users each place one order.
import assert from "node:assert";

for (const user of ["alice", "bob"]) {
  const response = await fetch(`${process.env.IDEMPROOF_URL}/orders`, {
    method: "POST",
    headers: {
      authorization: `Bearer ${user}`,
      "content-type": "application/json",
      "idempotency-key": crypto.randomUUID(),
    },
    body: JSON.stringify({ amount: 1999 }),
  });
  assert.equal(response.status, 201);
}
