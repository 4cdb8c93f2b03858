import assert from "node:assert/strict";
import { send } from "./client.mjs";

assert.ok((await send("/payments", { amount: 1999, reference: "desk" }, { hasKey: true })).id);
