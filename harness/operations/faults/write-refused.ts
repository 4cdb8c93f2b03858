/**
 * The disk of the database is full (53100). One write or commit of the target fails, and its transaction has no effect.
 * Clients of a database do not repeat a transaction by themselves after this error.
 */

import type { DatabaseError } from "../../model/run/controls.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { atStatement } from "./at-statement.ts";
import { databaseControls } from "./database-controls.ts";

const DISK_FULL: DatabaseError = { sqlState: "53100", message: "could not extend file: No space left on device" };

export const writeRefused: Fault<StepOf<"write-refused">> = {
  id: "write-refused",

  async prepare({ moment }, surroundings) {
    if (moment === undefined || surroundings.controls.sqlite !== undefined) return async () => undefined;
    return databaseControls(surroundings).readyToFail(DISK_FULL, surroundings.ownWrites);
  },

  async inject({ moment, at, statement }, surroundings) {
    if (statement !== undefined) return atStatement("write-refused", statement, surroundings);
    if (moment === undefined) return { directive: { do: "throw" }, heal: healedBy() };
    // Passes this request's own writes again, because the faults of several requests share one `prepare` call.
    const own = at === undefined ? surroundings.ownWrites : undefined;
    return { heal: await (surroundings.controls.sqlite ?? databaseControls(surroundings)).failOnce(moment, own) };
  },
};
