// No order can be paid in both ways: the first lacks funds, and the others lack a consent. So a rival needs its own setup.
import { send } from "./client.mjs";

const order = async () => (await send("/orders", { quantity: 2 }, { hasKey: true })).id;

await send("/deliveries", { quantity: 20 }, { hasKey: true });
const first = await order();
await send(`/orders/${first}/consent`, {});
await send(`/orders/${first}/pay-by-card`, {});
await send("/top-ups", { amount: 1500 }, { hasKey: true });
await send(`/orders/${await order()}/pay-by-wallet`, {});
await send(`/orders/${await order()}/cancel`, {});
