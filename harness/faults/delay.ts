/** Delays the phase. If the delay exceeds the lease, the process loses its key without knowing. Needs a failpoint. */
import type { StepOf } from "../model/run/fault.ts";
import { type Fault, healedBy } from "../model/run/injection.ts";

export const delay: Fault<StepOf<"delay">> = {
  id: "delay",

  async inject({ ms }) {
    return { directive: { do: "delay", ms }, heal: healedBy() };
  },
};
