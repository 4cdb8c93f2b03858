/**
 * Sets one replica's clock more than a day ahead. This has no effect if leases and retention use the database's clock,
 * so only the fault's two restarts may excuse an error.
 */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { restarting } from "./restarting.ts";

const NOT_MOVED =
  "libfaketime does not move the clock of this service: it does not get the time from the C library (Go programs do not)";
const NOT_SEEN =
  "the service's responses have no Date header, so Idemproof cannot see whether libfaketime moves its clock";

export const skewedClock: Fault<StepOf<"skewed-clock">> = {
  id: "skewed-clock",

  async inject(_step, { controls, replica }) {
    const { skewedClock: clock } = controls;
    if (clock === undefined) throw new Failure("usage", "this machine has no libfaketime");
    const { restartAs } = restarting(controls);
    await restartAs(replica, clock.env);
    const isWrong = await clock.isWrong(replica);
    if (isWrong !== true) {
      await restartAs(replica);
      throw new Failure("unavailable", isWrong === null ? NOT_SEEN : NOT_MOVED);
    }
    return { isOver: true, heal: healedBy(() => restartAs(replica)) };
  },
};
