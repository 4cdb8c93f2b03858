/** A bug in the traces or notes of one route must not cost the trials of a whole run. */
import { bugText } from "../../../core/bug.ts";
import { warn } from "../../../core/warning.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { RouteRun } from "../../play/route-run.ts";

const INCOMPLETE = "a bug in Idemproof left the record of a route incomplete";

/** The full record, or else only the trials. Those can fail the route, but cannot let it pass. */
export function orBareRecord(run: RouteRun, fullRecord: () => RouteGroup): RouteGroup {
  try {
    return fullRecord();
  } catch (error) {
    warn(bugText(error));
    const group = run.record();
    return { ...group, facts: { ...group.facts, notTested: INCOMPLETE }, obstacles: [INCOMPLETE] };
  }
}
