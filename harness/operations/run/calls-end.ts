/** Before the final read, waits until calls to dependencies stop. Waits longer while an expected call is missing. */
import { grouped } from "../../core/grouped.ts";
import { type CallSite, dueOf, siteOf } from "../../model/run/outbound.ts";
import type { Dependencies } from "../../service/mocks/dependencies.ts";
import type { Owner } from "../../service/mocks/owners.ts";
import { settledCalls } from "../../service/mocks/settled-calls.ts";
import type { Stage } from "./stage.ts";

/**
 * Outgoing calls count as finished after this long without a new call. `late` applies to calls from background jobs.
 */
const QUIET_MS = { awaited: 250, late: 2_000 };
/** Limit for the wait for calls that the samples did not explain, because they may never stop. */
const UNKNOWN_BACKLOG_MS = 10_000;
const LOOK_EVERY_MS = 500;

/**
 * The operations that already had the long wait. Without this set, `fuzz` would wait for them again after each batch.
 */
const waitedFor = new WeakSet<Owner>();

/** Returns false if calls kept coming, or if their delay is unknown. */
export async function untilCallsEnd({ target, signal }: Stage, dependencies: Dependencies): Promise<boolean> {
  const { log, plans, late } = dependencies;
  if (plans.late === null) {
    const hasJobs = log.calls.some(({ noun, isAwaited, isFired }) => noun !== null && !isAwaited && !isFired);
    const idleMs = (): number => QUIET_MS[hasJobs ? "late" : "awaited"];
    await late.wait({ idleMs, since: () => -Infinity, backlogMs: UNKNOWN_BACKLOG_MS, signal });
    return false;
  }
  if (!(await late.wait({ idleMs: () => Math.max(QUIET_MS.late, late.quietMs), signal }))) return false;
  const { comesBackMs = 0 } = target.file.work ?? {};
  const backMs = Math.max(0, comesBackMs + late.quietMs - late.patienceMs);
  let [lookedAt, owing] = [performance.now(), owingOwners(dependencies)];
  const isDone = (): boolean => {
    if (performance.now() - lookedAt > LOOK_EVERY_MS)
      [lookedAt, owing] = [performance.now(), owingOwners(dependencies)];
    return owing.length === 0;
  };
  const since = (): number => log.owners.landedAt + backMs;
  const isSettled = await late.wait({ idleMs: () => late.patienceMs, since, isDone, longerMs: backMs, signal });
  for (const owner of owing) waitedFor.add(owner);
  return isSettled;
}

/**
 * The acknowledged operations that may lack a call. Operations that share a key count as one, because the target may
 * treat them as one.
 */
function owingOwners({ log, plans, facts }: Dependencies): readonly Owner[] {
  const footprints = plans.lesson?.footprints() ?? {};
  const calls = grouped(settledCalls(log, plans.awaited), ({ tie }) => tie?.owner.reference);
  const owners = [...log.owners.byReference.values()].flat();
  const recent = owners.filter(
    (one) => one.beganAt > (plans.lesson?.endedAt ?? 0) && !one.isCompensated && !waitedFor.has(one),
  );
  return [...grouped(recent, ({ scope }) => scope).values()].flatMap((same) => {
    const own = same.flatMap(({ reference }) => calls.get(reference) ?? []).map(({ call }) => call);
    if (!same.some(({ isAcknowledged }) => isAcknowledged) || own.some(({ result }) => result === "declined"))
      return [];
    const countAt = (site: string) => own.filter((call) => call.result === "executed" && siteOf(call) === site).length;
    const sites = (footprints[same[0].endpoint] ?? []).filter((site) => !site.isAwaited && site.isRequired !== false);
    const dueAt = (site: CallSite): number => dueOf(site, facts[site.dependency]) ?? Number(site.isRequired ?? 0);
    return sites.some((site) => countAt(siteOf(site)) < dueAt(site)) ? same : [];
  });
}
