/** Waits for the missing refunds of requests that fail by design, before the final read of the effects. */
import { setTimeout as sleep } from "node:timers/promises";
import { grouped } from "../../core/grouped.ts";
import { balanceOf } from "../../model/run/compensation.ts";
import type { CompensationReading, OutboundCall } from "../../model/run/outbound.ts";
import type { Dependencies } from "../../service/mocks/dependencies.ts";
import type { Stage } from "./stage.ts";

const LOOK_EVERY_MS = 250;
/**
 * The default for `work.comesBackMs`: how long a job or reconciler may take to retry. The run waits this long only if a
 * refund is missing.
 */
const RETRY_MS = 10_000;

/** A refund counts as missing when its operation has been inactive for this long. */
export function refundPatienceMs({ target }: Stage, { late }: Dependencies): number {
  return late.patienceMs + (target.file.work?.comesBackMs ?? RETRY_MS);
}

/** Returns undefined if no operation has `compensated`. */
export function undoingsOf({ target }: Stage, { plans }: Dependencies): CompensationReading | undefined {
  const all = Object.keys(target.file.operations).flatMap((endpoint) => {
    const { undoings } = plans.of(endpoint)?.compensation ?? {};
    return undoings === undefined ? [] : [[endpoint, undoings] as const];
  });
  return all.length === 0 ? undefined : { undoings: Object.fromEntries(all) };
}

export async function untilRefunded(
  stage: Stage,
  dependencies: Dependencies,
  callsNow: () => readonly OutboundCall[],
): Promise<CompensationReading | undefined> {
  const reading = undoingsOf(stage, dependencies);
  if (reading === undefined) return undefined;
  const waitedMs = refundPatienceMs(stage, dependencies);
  // Limit the total wait, because a service may retry a refused call forever.
  const end = performance.now() + 2 * waitedMs;
  const owners = [...dependencies.log.owners.byReference.values()].flat().filter((one) => one.isCompensated);
  while (!stage.signal.aborted) {
    const now = performance.now();
    const recent = owners.filter(
      ({ beganAt, lastCallAt, lastLandedAt }) => now - Math.max(beganAt, lastCallAt, lastLandedAt) < waitedMs,
    );
    const calls = grouped(recent.length === 0 ? [] : callsNow(), ({ tie }) => tie?.reference);
    const isOwing = recent.some(({ reference, endpoint }) =>
      reading.undoings[endpoint]?.some((undoing) => {
        const { undos, due } = balanceOf(undoing, calls.get(reference) ?? []);
        return undos.length < due;
      }),
    );
    if (!isOwing || now > end) return { ...reading, waitedMs };
    await sleep(LOOK_EVERY_MS);
  }
  return reading;
}
