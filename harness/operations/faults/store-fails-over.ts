/** The store fails over to a lagging replica, and loses the last writes that the primary acknowledged. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const storeFailsOver: Fault<StepOf<"store-fails-over">> = {
  id: "store-fails-over",

  async inject(_step, { controls: { store } }) {
    if (store?.fallBehind === undefined)
      throw new Failure("usage", "only a Redis that Idemproof started can fail over");
    return { heal: healedBy(await store.fallBehind()) };
  },
};
