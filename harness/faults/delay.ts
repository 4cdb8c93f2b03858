/**
 * The phase takes longer. Beyond its lease, the process that holds the key has lost it and does not know. Needs a
 * failpoint.
 */
import type { StepOf } from "../model/run/fault.ts";
import { type Fault, healedBy } from "../model/run/injection.ts";

export const delay: Fault<StepOf<"delay">> = {
  id: "delay",

  async inject({ ms }) {
    return { directive: { do: "delay", ms }, heal: healedBy() };
  },
};
