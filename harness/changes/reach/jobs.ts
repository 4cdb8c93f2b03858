/**
 * Finds the requests that give work to a background job.
 * Coverage alone cannot show that, because a timer may start the job during an unrelated request.
 */
import type { CoveredRequest } from "../../model/target/selection.ts";
import { type Piece, scopeOf } from "../syntax/piece.ts";
import { callersOf } from "./callers.ts";
import type { Evidence } from "./evidence.ts";
import { tablesOfJob } from "./job-tables.ts";
import { requestsUsing, stringsIn, tablesInQueries } from "./tables.ts";

const TIMER = /interval|cron|schedul|every|periodic|^setTimeout$/i;

/**
 * Lists the requests that ran the function `ran`. If `ran` is a background job, also lists the requests that use the
 * job's tables, because they may create work for the job. Returns undefined if `ran` runs without a request, as on a
 * timer, and we cannot tell which requests create its work.
 */
export function requestsWithJobs(ran: Piece, evidence: Evidence): readonly CoveredRequest[] | undefined {
  const { runs, requests, tables } = evidence;
  const own = runs.requestsOf(ran);
  if (isTimed(ran, evidence)) {
    const feeding = requestsUsing(tablesOfJob(ran, evidence) ?? [], evidence);
    return feeding.length > 0 ? [...feeding, ...own.filter(({ hasJob }) => hasJob)] : undefined;
  }
  if (!runs.ranIn(ran, "job")) return own;
  // A slow job may run later than expected: request A starts it, but it runs only after request B. So if a job ran
  // after B, also select A, which we take to be the last request before B that wrote data.
  const earlier = own
    .filter(({ hasJob }) => hasJob)
    .flatMap((one) => requests.slice(0, requests.indexOf(one)).findLast(({ writes }) => writes.length > 0) ?? []);
  return [...own, ...earlier, ...requestsUsing(tablesInQueries(stringsIn(ran), tables), evidence)];
}

/** Whether a function runs without a request, like a polling loop or a recovery job. */
function isTimed(ran: Piece, evidence: Evidence): boolean {
  const { runs } = evidence;
  if (runs.ranIn(ran, "idle")) return true;
  if (!runs.ranIn(ran, "request") && !runs.requestsOf(ran).some(({ hasJob }) => hasJob)) return true;
  const isAtStart = (one: Piece): boolean => scopeOf(one).kind === "file" || runs.requestsOf(scopeOf(one)).length === 0;
  const setsTimer = ({ calls }: Piece): boolean => calls.some((chain) => TIMER.test(chain.at(-1) ?? ""));
  return [...(ran.parent ? [ran.parent] : []), ...callersOf(ran, evidence)].some(
    (one) => isAtStart(one) && setsTimer(one),
  );
}
