/** What the lab can do to the database of the target. */
import { Failure } from "../core/fail.ts";
import type { Surroundings } from "../model/run/injection.ts";
import type { DatabasePowers } from "../model/run/powers.ts";

export function databasePowers({ powers: { database } }: Surroundings): DatabasePowers {
  if (database === undefined) throw new Failure("usage", "the target does not use the lab's database (${postgres})");
  return database;
}
