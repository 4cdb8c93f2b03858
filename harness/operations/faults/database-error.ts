/**
 * A fault that makes one statement of the target fail with an error of the database. Each error has a file of its own.
 */

import type { DatabaseError } from "../../model/run/controls.ts";
import type { DatabaseFault, StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";
import { STATEMENT_FAULTS } from "../../model/run/statement-fault.ts";
import { atStatement } from "./at-statement.ts";
import { databaseControls } from "./database-controls.ts";

export function databaseError<Name extends DatabaseFault>(id: Name, error: DatabaseError): Fault<StepOf<Name>> {
  return {
    id,

    async prepare({ statement }, surroundings) {
      if (statement !== undefined) return async () => undefined;
      return databaseControls(surroundings).readyToFail(error, surroundings.ownWrites);
    },

    async inject({ statement }, surroundings) {
      const fault = STATEMENT_FAULTS.find((one) => one === id);
      if (statement !== undefined && fault !== undefined) return atStatement(fault, statement, surroundings);
      return { heal: await databaseControls(surroundings).failOnce() };
    },
  };
}
