// Two users each book one ride. This test passes with each of the bugs.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

for (const rider of ["ann", "ben"]) {
  const response = await fetch(`${process.env.IDEMPROOF_URL}/rides`, {
    method: "POST",
    headers: {
      authorization: `Bearer ${rider}-token`,
      "content-type": "application/json",
      "idempotency-key": randomUUID(),
    },
    body: JSON.stringify({ amount: 300 }),
  });
  assert.equal(response.status, 200);
}
