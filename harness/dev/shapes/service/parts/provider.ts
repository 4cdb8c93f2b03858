/**
 * SECOND=provider: the service creates a charge and a receipt before it claims the key. So the provider decides which
 * payload belongs to a key. A sold-out order gets a refund instead of the receipt. After an error, the client's retry
 * repeats each call.
 */
import { createHash } from "node:crypto";
import type { Second, Writer } from "../outside.ts";
import { KeyTaken, type Order, Refusal } from "../part.ts";

/** An order with these body fields is charged, and then rejected as sold out. */
export const SOLD_OUT = { currency: "chf" };

const TIMEOUT_MS = 5000;

class Throttled extends Error {}

export const provider: Second = {
  async prepare(service, order) {
    try {
      await pay(service, order, order.scopedKey);
    } catch (error) {
      if (!(error instanceof Throttled) || service.axes.DEFECT !== "throttle-repeats-calls") throw error;
      await pay(service, order, order.attempt);
    }
  },
};

async function pay(service: Writer, order: Order, name: string): Promise<void> {
  const { DEFECT } = service.axes;
  const { operation, attempt, amount, currency, reference } = order;
  const charge = await call(service, order, "charges", name, { amount, currency, reference });
  if (currency !== SOLD_OUT.currency) return void (await call(service, order, "receipts", name, { charge }));
  await call(service, order, "refunds", DEFECT === "refund-twice" ? attempt : name, { charge }).catch((error) => {
    if (DEFECT !== "refund-lost") throw error;
  });
  service.note({ kind: "refused", operation });
  throw new Refusal(410, "sold out");
}

/** Calls the provider, and returns the id of the created object. */
async function call(service: Writer, order: Order, route: string, name: string, fields: object): Promise<string> {
  const key = createHash("sha256").update(`${route} ${name}`).digest("hex");
  const response = await fetch(`${service.outside.providerUrl}/${route}`, {
    method: "POST",
    headers: { "content-type": "application/json", "idempotency-key": key },
    body: JSON.stringify(fields),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const text = await response.text();
  if (response.status === 402) throw new Refusal(402, "declined");
  if (response.status === 409) throw new KeyTaken();
  if (response.status === 422) throw new Refusal(422, "this key was used for another request");
  if (!response.ok) throw new (response.status === 429 ? Throttled : Error)(`${route} got ${response.status}`);
  const { id } = JSON.parse(text) as { id: string };
  service.note({ kind: "made", operation: order.operation, what: route, id });
  return id;
}
