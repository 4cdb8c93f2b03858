import { send } from "./client.mjs";

const order = await send("/orders", { cart: "cart-17", product: 1, quantity: 2 });
await send(`/orders/${order.id}/cancel`, {});
