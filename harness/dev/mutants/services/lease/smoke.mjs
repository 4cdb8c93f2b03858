import assert from "node:assert/strict";
import { send } from "./client.mjs";

assert.ok((await send("/rides", { amount: 1850, currency: "eur" }, { user: "alice", hasKey: true })).id);
await send("/rides", { amount: 920, currency: "eur" }, { user: "bob", hasKey: true });
