/** The database crashes and recovers from its log. It keeps what it has committed, and nothing else. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { databaseControls } from "./database-controls.ts";

export const databaseCrash: Fault<StepOf<"database-crash">> = {
  id: "database-crash",

  async inject(_step, surroundings) {
    const { crash } = databaseControls(surroundings);
    if (crash === undefined) throw new Failure("usage", "Idemproof can crash only a database that it starts");
    return { heal: healedBy(await crash()) };
  },
};
