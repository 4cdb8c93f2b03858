/** The store is killed and restarted. It keeps only the data that it had written to disk, which may be none. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const storeRestarts: Fault<StepOf<"store-restarts">> = {
  id: "store-restarts",

  async inject(_step, { controls: { store } }) {
    if (store?.restart === undefined) throw new Failure("usage", "only a store that Idemproof started can restart");
    await store.restart();
    return { heal: healedBy() };
  },
};
