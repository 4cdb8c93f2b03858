/** Classifies the keys of one scenario as the judge does. */

import type { History } from "../../model/run/history.ts";
import type { Reconciliation } from "../../model/run/reconciliation.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { reconcile } from "../../operations/judge/reconciliation.ts";

export function reconciled(history: History): Reconciliation {
  const verdicts = invariants.map((invariant) => invariant.check(history));
  return reconcile(
    history,
    verdicts.flatMap((verdict) => (verdict.result === "fail" ? verdict.violations : [])),
  );
}
