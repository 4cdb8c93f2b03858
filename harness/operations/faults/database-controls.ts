/** The controls for the target's database. */
import { Failure } from "../../core/fail.ts";
import type { DatabaseControls } from "../../model/run/controls.ts";
import type { Surroundings } from "../../model/run/injection.ts";

export function databaseControls({ controls: { database } }: Surroundings): DatabaseControls {
  if (database === undefined) throw new Failure("usage", "the service does not use Idemproof's database (${postgres})");
  return database;
}
