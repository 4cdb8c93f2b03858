/**
 * Many clients send a key with each request. A sign-up may ignore it, because its unique address stops a repeat. Another
 * payload with that key is then another operation, and does no harm if it runs.
 */

import { changedRows } from "../../../play/state/checkpoint.ts";
import { keyColumnsOf } from "../../../record/stored-evidence.ts";
import { withNewKey } from "../../experiments/requests/variants.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";

export const UNREAD_KEY =
  "the route ignores its key, and its own data stops a repeat. To demand a refusal of another payload, name a contract";

/** Whether no store or call gets the key, and a repeat does nothing, whether it has that key or a new one. */
export async function hasUnreadKey(route: JourneyRoute): Promise<boolean> {
  const { request, run, name, contract, baselines, comparison } = route;
  const { repeat, evidence } = run.facts;
  if (contract !== undefined || request.onceBy !== "header" || !repeat?.effect || repeat.effect === "runs-again")
    return false;
  const rows = changedRows(request.before, request.settled);
  if (rows.some((row) => evidence.keyRecords.includes(row.place) || keyColumnsOf(row, request).length > 0))
    return false;
  const withUsed = (await baselines.of([name, name])).trial.end;
  const withNew = (await baselines.of([name, join(route, withNewKey(request, 1))])).trial.end;
  return withNew.responses[1]?.status === repeat.status && comparison.isEqual(withNew.changes, withUsed.changes);
}
