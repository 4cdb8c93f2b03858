/** The phase fails with an error, as after a bug or the loss of a dependency. Needs a failpoint. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const throwError: Fault<StepOf<"throw">> = {
  id: "throw",

  async inject() {
    return { directive: { do: "throw" }, heal: healedBy() };
  },
};
