/** `POST /charges` calls the processor. `GET /reconciliation` lists the keys of charges with an unknown outcome. */
import { setTimeout as sleep } from "node:timers/promises";
import type { FastifyInstance } from "fastify";
import { heldKeys } from "../idempotency/held.ts";
import { type Order, orderOf } from "../orders/order.ts";
import type { OrderOptions } from "../orders/routes.ts";
import { book } from "./charge.ts";

/** Part of the key for the processor. A change would repeat the charges whose outcome is unknown at that moment. */
const STEP = "charge";

export interface ChargeOptions extends OrderOptions {
  /** A key is listed for review after the reconciler has checked it this many times. */
  readonly reconcileTries: number;
}

export function registerCharges(app: FastifyInstance, { pool, workMs, reconcileTries }: ChargeOptions): void {
  app.post("/charges", { config: { idempotency: { fields: orderOf } } }, async (request) => {
    const { operation, caller } = request;
    if (operation === null) throw new Error("The key layer did not claim this request");
    const fields = operation.fields as Order;
    await sleep(workMs(request));
    return operation.carryOut({ step: STEP, fields }, (transaction, outcome) =>
      book(transaction, { caller, fields }, outcome),
    );
  });

  // For operators, like the ledger. A real service would not show them to its callers.
  app.get("/reconciliation", async () => ({ keys: await heldKeys(pool, reconcileTries) }));
}
