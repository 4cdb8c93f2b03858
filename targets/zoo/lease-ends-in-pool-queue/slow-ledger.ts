/** Makes an effect keep its connection for a while, so that the size of the pool limits the rate. */
import { setTimeout as sleep } from "node:timers/promises";
import type { EffectInTransaction } from "../../reference/idempotency/complete.ts";

const LEDGER_MS = 40;

export function slowly(effect: EffectInTransaction): EffectInTransaction {
  return async (transaction) => {
    await sleep(LEDGER_MS);
    return effect(transaction);
  };
}
