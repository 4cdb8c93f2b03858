import { send } from "./client.mjs";

const { payment } = await send("/payments", { amount: 1999, reference: "desk" }, { user: "alice", hasKey: true });
await send("/payments", { amount: 450, reference: "lamp" }, { user: "bob", hasKey: true });
await send(`/payments/${payment}/refunds`, { amount: 500, reference: "scratch" }, { user: "alice", hasKey: true });
