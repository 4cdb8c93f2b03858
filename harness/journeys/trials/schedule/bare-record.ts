/** A fallback for internal errors, so that a bug in one route's traces or notes does not lose the results of the whole run. */
import { bugText } from "../../../core/bug.ts";
import { warn } from "../../../core/warning.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { RouteRun } from "../../play/route-run.ts";

const INCOMPLETE = "a bug in Idemproof left the record of a route incomplete";

/**
 * Returns the route's full record, or only its trials if building the record throws.
 * The reduced record can fail, but never pass.
 */
export function orBareRecord(run: RouteRun, fullRecord: () => RouteGroup): RouteGroup {
  try {
    return fullRecord();
  } catch (error) {
    warn(bugText(error));
    const group = run.record();
    return { ...group, facts: { ...group.facts, notTested: INCOMPLETE }, obstacles: [INCOMPLETE] };
  }
}
