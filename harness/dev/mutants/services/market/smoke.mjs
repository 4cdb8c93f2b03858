// Each order ends before the next begins, and the wallet has funds for only one. So most rivals need their own setup.
import { send } from "./client.mjs";

const order = async () => (await send("/orders", { quantity: 2 }, { hasKey: true })).id;

await send("/deliveries", { quantity: 20 }, { hasKey: true });
await send(`/orders/${await order()}/pay-by-card`, {});
await send("/top-ups", { amount: 1500 }, { hasKey: true });
await send(`/orders/${await order()}/pay-by-wallet`, {});
await send(`/orders/${await order()}/cancel`, {});
