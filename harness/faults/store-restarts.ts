/** The store is killed and started again. It has what it had written to its disk, which may be nothing. */
import { Failure } from "../core/fail.ts";
import type { StepOf } from "../model/run/fault.ts";
import { type Fault, healedBy } from "../model/run/injection.ts";

export const storeRestarts: Fault<StepOf<"store-restarts">> = {
  id: "store-restarts",

  async inject(_step, { controls: { store } }) {
    if (store?.restart === undefined) throw new Failure("usage", "only a store that Idemproof started can restart");
    await store.restart();
    return { heal: healedBy() };
  },
};
