/** Why a run could not have seen a duplicate effect. Responses can look right while the service executes twice. */

import type { RunHistory } from "../../../model/run/history.ts";
import { unwatchedStoreReason } from "../../../model/run/watch-gaps.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { blindAdvice, responsesOnlyAdvice } from "../../../model/target/responses-only.ts";

export function blindReasons({ run, watchedTables, ending }: RunHistory): readonly string[] {
  if (run === null) return [];
  const { blindSpots = [], footprints = [], gaps = {} } = watchedTables ?? {};
  if (blindSpots.length > 0) return run.needsEffects ? withWayOut(blindSpots) : blindSpots;
  const hasQuery = run.books.effects || run.books.totals;
  const hasCalls = Object.values(run.endpoints).every(({ isDownstream, mainCall }) => isDownstream || mainCall);
  // A run that ended early may not have read its tables. The early end is already reported as the reason.
  const hasEndedEarly = run.groupKinds?.every(isKeyless) ? ending !== "done" : ending === "interrupted";
  if (hasEndedEarly || footprints.length > 0 || hasQuery || hasCalls) return [];
  const store = unwatchedStoreReason(gaps);
  if (store) return [`the run watched no effect, and ${blindAdvice(false, store)}`];
  return [`the run watched no effect: ${blindAdvice(run.recipe?.source.kind === "direct")}`];
}

export function withWayOut(blindSpots: readonly string[]): readonly string[] {
  return blindSpots.map((text, index) => (index === 0 ? `${text}; or, ${responsesOnlyAdvice()}` : text));
}
