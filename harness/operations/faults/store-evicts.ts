/** The store removes keys before their expiry, because its memory is full. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";

export const storeEvicts: Fault<StepOf<"store-evicts">> = {
  id: "store-evicts",

  async inject(_step, { controls: { store } }) {
    if (store?.evict === undefined) throw new Failure("usage", "only a Redis that Idemproof started can evict keys");
    const outcome = await store.evict();
    return { heal: async () => outcome };
  },
};
