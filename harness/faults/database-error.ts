/**
 * A fault that makes one statement of the target fail with an error of the database. Each error has a file of its own.
 */

import type { DatabaseError } from "../model/run/controls.ts";
import type { DatabaseFault, StepOf } from "../model/run/fault.ts";
import type { Fault } from "../model/run/injection.ts";
import { databaseControls } from "./database-controls.ts";

export function databaseError<Name extends DatabaseFault>(id: Name, error: DatabaseError): Fault<StepOf<Name>> {
  return {
    id,

    prepare: (_step, surroundings) => databaseControls(surroundings).readyToFail(error, surroundings.ownWrites),

    async inject(_step, surroundings) {
      return { heal: await databaseControls(surroundings).failOnce() };
    },
  };
}
