/**
 * Delays a request at a phase. If the delay exceeds the lease, the request loses its key without noticing. Needs a
 * failpoint.
 */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const delay: Fault<StepOf<"delay">> = {
  id: "delay",

  async inject({ ms }) {
    return { directive: { do: "delay", ms }, heal: healedBy() };
  },
};
