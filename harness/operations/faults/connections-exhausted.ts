/** Every connection in the pool of the target waits for the database. Further requests wait for a connection. */
import type { StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";
import { databaseControls } from "./database-controls.ts";

export const connectionsExhausted: Fault<StepOf<"connections-exhausted">> = {
  id: "connections-exhausted",

  async inject(_step, surroundings) {
    return { heal: await databaseControls(surroundings).lockTables() };
  },
};
