/** Classifies a background call that is missing after the response, based on the faults that affected its job. */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { type CallSite, movesMoney, type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { doubtAbout, faultsNear } from "../effects/work-doubt.ts";
import { oncePerHistory } from "../once.ts";

/**
 * Why a missing call may not be `lost`:
 * - `best-effort`: the call moves no money, and a fault hit it.
 * - `may-come-back`: a fault affected the job, which may still be retried.
 * - `met-again`: another fault may also have hit the job, so a repeat of the scenario must decide.
 * - `store-lost`: an injected fault removed data from the store of the job queue.
 * - `unsettled`: background calls had not ended.
 * - `maybe-optional`: only the user knows whether the operation needs the call.
 */
export type Absence =
  | "lost"
  | "best-effort"
  | "may-come-back"
  | "met-again"
  | "store-lost"
  | "unsettled"
  | "maybe-optional";

export interface Debt {
  readonly site: CallSite;
  /** All calls and attempts of the operation. */
  readonly calls: readonly OutboundCall[];
  readonly attempts: readonly Recorded[];
  /** The operation's first successful attempt. */
  readonly witness: Recorded;
}

export function absenceOf(history: History, { site, calls, attempts, witness }: Debt): Absence {
  if (!history.outbound?.late?.isSettled) return "unsettled";
  if (!site.isRequired && (site.due === undefined || "row" in witness.attempt.payload)) return "maybe-optional";
  const faults = faultsNear(history, attempts);
  const isBestEffort = !site.isRequired && !movesMoney(site);
  const wasCut = calls.some((call) => call.cut !== undefined && siteOf(call) === siteOf(site));
  const mayDrop = wasCut || (faults.length > 0 && history.run.dependencies?.[site.dependency]?.atMostOnce);
  if (isBestEffort && mayDrop) return "best-effort";
  const isOvertaken = (lastBegins(history).get(siteOf(site)) ?? -Infinity) > witness.completedAt;
  const doubt = doubtAbout(history, { attempts, isOvertaken });
  if (doubt !== null) return doubt === "no-limit" ? "may-come-back" : doubt;
  if (site.isRequired || !faults.some(({ fault }) => fault === "processor")) return "lost";
  // A failed call does not prove a loss, because a job may correctly stop retrying and record the failure.
  if (isBestEffort) return "best-effort";
  return history.footprints?.finished?.has(witness.attempt.reference) ? "lost" : "maybe-optional";
}

/** For each route: the start time of the latest operation that called it. */
const lastBegins = oncePerHistory((history): ReadonlyMap<string, Micros> => {
  const begins = new Map(history.operations.map(({ reference, attempts }) => [reference, attempts[0]?.invokedAt]));
  const bySite = new Map<string, Micros>();
  for (const call of history.outbound?.calls ?? []) {
    const from = begins.get(call.tie?.reference ?? "") ?? -Infinity;
    bySite.set(siteOf(call), Math.max(from, bySite.get(siteOf(call)) ?? -Infinity));
  }
  return bySite;
});
