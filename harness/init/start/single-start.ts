/** Starts a single replica for a few probing requests, before `init` has chosen any operation. */

import { firstLook } from "../../api/terminal/first-look.ts";
import { trafficTo } from "../../http/traffic.ts";
import { valueIn } from "../../target-file/file-value.ts";
import { withStart } from "../operations/trial.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import { bareTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import { readyRequest } from "../proposal/ready.ts";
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
    takesAnyResponse: ready === undefined,
    beforeData: check,
    triedVariables: given.triedVariables,
  };
  return { alone, environment };
}

/**
 * Starts the service, and finds a request for `start.ready` if none is set. The start also checks which database the
 * service uses.
 */
export async function withReady(
  given: Given,
  session: Session,
  path = "/",
  hints: readonly string[] = [],
): Promise<Given> {
  const { alone, environment } = singleStart({ ...given, caller: {} }, session);
  return firstLook(bareTarget(alone), environment, async ({ urls }, signal) => {
    if (!environment.takesAnyResponse) return given;
    return withStart(given, { ...(await readyRequest(trafficTo(urls, signal), path, hints)) });
  });
}
