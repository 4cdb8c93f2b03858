import { randomUUID } from "node:crypto";
import { send } from "./client.mjs";

const event = (provider, data) => ({ id: `evt_${randomUUID()}`, type: "payment.succeeded", provider, data });

await send("/invoices/1/pay", {}, { hasKey: true });
await send("/invoices/2/collect", {});
await send("/members/1/pause", {});
await send("/members/1/resume", {});
await send("/classes/3/seats", { memberId: 1 });
await send("/webhooks/deposits", event("bank", { payment: randomUUID(), amount: 3000 }));
await send("/webhooks/deposits", event("card", { payment: randomUUID(), amount: 700 }));
await send("/webhooks/passes", event("card", await send("/members/1/pass", {})));

await send("/webhooks/cards", { ...event("card", { card: 1, status: "frozen", rank: 11 }), type: "card.frozen" });
await send("/webhooks/cards", { ...event("card", { card: 1, status: "usable", rank: 12 }), type: "card.thawed" });

await send("/games", { courtId: 1, player: "Ada" });
await send("/members/1/towels", { quantity: 4 });
await send("/rentals/1/pickup", {});
await send("/fines/1/pay", {}, { hasKey: true });
const contract = randomUUID();
for (const type of ["contract.signed", "contract.started"])
  await send("/webhooks/contracts", { ...event("card", { contract }), type });

await send("/members/1/letters", {}, { hasKey: true });
