/**
 * The database ends every session of the target, as an administrator or a failover does. It accepts new ones at once.
 */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { databaseControls } from "./database-controls.ts";

export const sessionsEnded: Fault<StepOf<"sessions-ended">> = {
  id: "sessions-ended",

  async inject(_step, surroundings) {
    await databaseControls(surroundings).endSessions();
    return { heal: healedBy() };
  },
};
