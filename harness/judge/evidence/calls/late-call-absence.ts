/** Decides what it means that a call after the response is missing. That depends on the faults which touched its work. */
import type { History, Recorded } from "../../../model/run/history.ts";
import { type CallSite, movesMoney, type OutboundCall, siteOf } from "../../../model/run/outbound.ts";
import type { Micros } from "../../../model/target/operation.ts";
import { doubtAbout, faultsNear } from "../effects/work-doubt.ts";
import { oncePerHistory } from "../once.ts";

/**
 * `best-effort`: it moves no money, and a fault hit that call. `may-come-back`: a fault touched its work, which may still
 * return. `met-again`: a repeat decides it. `store-lost`: the run itself took data from the store of its queue.
 * `unsettled`: the calls had not ended. `maybe-optional`: only the owner knows whether the operation needs it.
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
  /** Its first success. */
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
  // A job may give up after a failed call, and record that.
  if (isBestEffort) return "best-effort";
  return history.footprints?.finished?.has(witness.attempt.reference) ? "lost" : "maybe-optional";
}

/** By route: when the last operation began that made a call there. */
const lastBegins = oncePerHistory((history): ReadonlyMap<string, Micros> => {
  const begins = new Map(history.operations.map(({ reference, attempts }) => [reference, attempts[0]?.invokedAt]));
  const bySite = new Map<string, Micros>();
  for (const call of history.outbound?.calls ?? []) {
    const from = begins.get(call.tie?.reference ?? "") ?? -Infinity;
    bySite.set(siteOf(call), Math.max(from, bySite.get(siteOf(call)) ?? -Infinity));
  }
  return bySite;
});
