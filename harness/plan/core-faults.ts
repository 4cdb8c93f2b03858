/**
 * The faults after the effect that every run injects: a plain error, and a crash. Between two statements the error is a
 * refused statement, and after a commit it is the loss of the commit's response.
 */
import { hasLongLease } from "../model/run/retry-policy.ts";
import type { PlanContext } from "../model/run/scenario.ts";
import { everyPlaceAt, type Place } from "./failpoints.ts";
import { type Cell, failing, killed } from "./fault-cells.ts";

/** For phases outside of a transaction. A crash that leaves a claim shows nothing before its lease has expired. */
export function errorAndCrash({ phase }: Place, { contract }: PlanContext): readonly Cell[] {
  return hasLongLease(contract) && phase !== "committed" ? [failing] : [killed, failing];
}

/**
 * For phases at which a transaction may be open. Its locks could keep a second operation from the phase, so only one
 * crashes. That is one with a call to the processor if possible, since no rollback undoes the call.
 */
export function errorAndOneCrash(place: Place, context: PlanContext): readonly Cell[] {
  const endpoints = everyPlaceAt(context, [place.phase]).map(({ endpoint }) => endpoint);
  const callers = endpoints.filter(({ isDownstream, phases }) => isDownstream && !phases.includes("downstream-called"));
  return place.endpoint === (callers[0] ?? endpoints[0]) ? errorAndCrash(place, context) : [failing];
}

export const CLAIM_HELD = "claimed";

/**
 * Only a crash leaves a claim that no `finally` frees. Without a lease, a holder that hangs resumes before its clients give
 * up, so it shows no stuck key. One operation is enough, and it shares the kill of another phase.
 */
export function crashWithClaim({ endpoint }: Place, context: PlanContext): readonly Cell[] {
  if (context.contract.leaseMs !== "undocumented" || !context.seesStatements) return [];
  const first = everyPlaceAt(context, [CLAIM_HELD]).find((place) => place.endpoint.canFail);
  return first?.endpoint === endpoint && endpoint.phases.includes("committed") ? [killed] : [];
}

/** Without a phase after the effect, the core falls back on faults that need no phase. */
export function hasNoPhaseAfterEffect(context: PlanContext): boolean {
  return everyPlaceAt(context, ["before-completion", "before-commit", "committed"]).length === 0;
}
