/** The processor or a dependency declines, fails, stalls, or responds late in the next calls for one operation. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";

export const processor: Fault<StepOf<"processor">> = {
  id: "processor",

  async inject({ operation, behaviours, call, nth }, { controls: { instruct }, referenceOf }) {
    if (instruct === undefined) {
      throw new Failure("usage", "the service does not use Idemproof's test processor (${processor})");
    }
    return { heal: await instruct(referenceOf(operation), behaviours, call, nth) };
  },
};
