// Only for `--plain`: prepares an order and funds, and returns requests that can all come next.
import { send } from "./client.mjs";

export async function prepare() {
  const delivery = () => send("/deliveries", { quantity: 20 }, { hasKey: true });
  const topUp = () => send("/top-ups", { amount: 1500 }, { hasKey: true });
  await delivery();
  await topUp();
  const { id } = await send("/orders", { quantity: 2 }, { hasKey: true });
  await send(`/orders/${id}/consent`, {});
  return {
    card: () => send(`/orders/${id}/pay-by-card`, {}),
    wallet: () => send(`/orders/${id}/pay-by-wallet`, {}),
    cancel: () => send(`/orders/${id}/cancel`, {}),
    topUp,
    delivery,
  };
}
