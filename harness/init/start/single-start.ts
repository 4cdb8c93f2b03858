/** Starts a single replica for the requests of `init`. */

import { valueIn } from "../../target-file/file-value.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import { type Given, withStart } from "../proposal/proposal.ts";
import type { DatabaseCheck } from "./database-check.ts";

interface Session {
  readonly options: InitOptions;
  readonly check: DatabaseCheck;
}

/** A target needs `start.ready`. Until `init` finds a ready check, it accepts any response to `GET /`. */
export function singleStart(given: Given, { options, check }: Session) {
  const ready = valueIn(given.place, ["start", "ready"]);
  const alone = withStart(given, { replicas: 1, ready: ready ?? "GET /" });
  const environment = {
    ...("start" in given.place && { database: databaseOf(options, true) }),
    takesAnyResponse: "start" in given.place && ready === undefined,
    beforeData: check,
    triedVariables: given.triedVariables,
  };
  return { alone, environment };
}
