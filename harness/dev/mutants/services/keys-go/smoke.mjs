import assert from "node:assert/strict";
import { send } from "./client.mjs";

const order = await send(
  "/orders",
  { amount: 1999, currency: "usd", reference: "desk" },
  { user: "alice", hasKey: true },
);
assert.equal(order.amount, 1999);
await send("/orders", { amount: 450, currency: "usd", reference: "lamp" }, { user: "bob", hasKey: true });
