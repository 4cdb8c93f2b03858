/** Hangs a request at a phase forever, so that it holds its key until the lease expires. Needs a failpoint. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const hang: Fault<StepOf<"hang">> = {
  id: "hang",

  async inject() {
    return { directive: { do: "hang" }, heal: healedBy() };
  },
};
