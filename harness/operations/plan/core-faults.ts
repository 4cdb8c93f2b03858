/**
 * The core faults, which even a quick run injects after the effect: an error and a crash. Between statements, the error
 * is a refused statement. After a commit, it is a lost commit response.
 */
import { hasLongLease } from "../../model/run/retry-policy.ts";
import type { PlanContext } from "../../model/run/scenario.ts";
import { everyPlaceAt, type Place } from "./failpoints.ts";
import { type Cell, failing, killed } from "./fault-cells.ts";

/**
 * The core faults for phases outside a transaction. With a long lease, a crash that leaves a claim is omitted, because
 * its result shows only after the lease expires.
 */
export function errorAndCrash({ phase }: Place, { contract }: PlanContext): readonly Cell[] {
  return hasLongLease(contract) && phase !== "committed" ? [failing] : [killed, failing];
}

/**
 * The core faults for phases where a transaction may be open. Only one operation crashes, because its locks could block
 * a second one from reaching the phase. An operation that calls the processor is preferred, because no rollback undoes
 * that call.
 */
export function errorAndOneCrash(place: Place, context: PlanContext): readonly Cell[] {
  const endpoints = everyPlaceAt(context, [place.phase]).map(({ endpoint }) => endpoint);
  const callers = endpoints.filter(({ isDownstream, phases }) => isDownstream && !phases.includes("downstream-called"));
  return place.endpoint === (callers[0] ?? endpoints[0]) ? errorAndCrash(place, context) : [failing];
}

export const CLAIM_HELD = "claimed";

/**
 * Adds a crash while a key is claimed, because only a crash skips the `finally` that frees the claim. Without a lease,
 * a hung holder resumes before its clients give up, so a hang shows no stuck key. One operation is enough, and it
 * shares the kill of another phase.
 */
export function crashWithClaim({ endpoint }: Place, context: PlanContext): readonly Cell[] {
  if (context.contract.leaseMs !== "undocumented" || !context.seesStatements) return [];
  const first = everyPlaceAt(context, [CLAIM_HELD]).find((place) => place.endpoint.canFail);
  return first?.endpoint === endpoint && endpoint.phases.includes("committed") ? [killed] : [];
}

/** Whether no phase after the effect is known. The core faults are then replaced by faults that need no phase. */
export function hasNoPhaseAfterEffect(context: PlanContext): boolean {
  return everyPlaceAt(context, ["before-completion", "before-commit", "committed"]).length === 0;
}
