import { randomUUID } from "node:crypto";
import { send } from "./client.mjs";

const deliver = (type, data) => send("/webhooks/billing", { id: `evt_${randomUUID()}`, type, data });

await deliver("invoice.paid", { customer: 1, amount: 4900 });
await deliver("plan.changed", { customer: 1, plan: "team", revision: 2 });
await deliver("plan.changed", { customer: 1, plan: "business", revision: 3 });
