/** Plans the faults of a journey load that target a specific database write or outgoing call. */
import { firstOfEach } from "../../core/grouped.ts";
import { isPattern, REDIS_TABLE } from "../../model/run/writes.ts";
import type { Aim } from "../aimed-faults.ts";
import { type FaultId, isOfRedis } from "../fault-list.ts";
import { type SampledWrite, writeText } from "../write-kinds.ts";
import type { JourneyStep } from "./journey.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";

/** Lists the targeted faults in order of injection. Refused database writes come last, because they take longest. */
export function journeyAims(ready: ReadyJourneys): readonly Aim[] {
  const { stage, journeys, reader, plays } = ready;
  const steps = journeys.flatMap((one) => one.steps).filter(({ isOnce }) => isOnce);
  const calls = [...reader.sites.values()].flatMap(({ kind, name }) => (kind === "calls" ? { site: name } : []));
  const awaited = calls.filter(({ site }) => steps.some(({ unit }) => unit.has(site)) && !plays.late.has(site));
  const late = calls.filter(({ site }) => plays.late.has(site));
  const writes = stage.running.controls.database ? writesOf(steps, ready) : [];
  return [
    // Each call is hit three times, because a user who stops halfway may hide one duplicate.
    ...(awaited.length > 0 ? [{ id: "call-reply-lost", calls: [...awaited, ...awaited, ...awaited] } as const] : []),
    ...(late.length > 0 ? [{ id: "job-call-failed", calls: late } as const] : []),
    ...[...awaited.toReversed(), ...late].map(({ site }): Aim => ({ id: "kill-worker", site, position: "after" })),
    ...(writes.length > 0 ? [{ id: "write-refused", writes } as const] : []),
  ];
}

/**
 * Redis loses its data only if keys live there, and if the target file admits no such weakness. It restarts only if it
 * has nothing else that should last, such as a queue, because that loss would say nothing about keys.
 */
export function mayInject(id: FaultId, { changes, keyRecords, stage }: ReadyJourneys): boolean {
  if (!isOfRedis(id)) return true;
  const inRedis = changes.filter(({ place }) => place.startsWith(REDIS_TABLE));
  const others = inRedis.filter(({ place }) => !keyRecords.includes(place));
  const situation = id === "store-evicts" ? "after-eviction" : "after-restart";
  if (others.length === inRedis.length || stage.target.file.limits?.some(({ when }) => when === situation))
    return false;
  return id === "store-evicts" || others.every(({ expires }) => expires);
}

/** The database writes to refuse: each distinct kind of write, and one commit per step. */
function writesOf(steps: readonly JourneyStep[], { changes, roles }: ReadyJourneys): readonly SampledWrite[] {
  const all = changes
    .filter(
      ({ kind, place }) => kind !== "delete" && !isPattern(place) && steps.some(({ places }) => places.includes(place)),
    )
    .map(({ place, was }) => {
      const columns = was ? [...new Set(Object.keys(was).map((one) => one.replace(/\/.*/s, "")))] : null;
      return { table: place, columns, isCommit: false, count: 1, isOfJob: false };
    });
  const commits = steps
    .flatMap(({ places }) => all.findLast(({ table }) => places.includes(table) && roles.isEffect(table)) ?? [])
    .map((one) => ({ ...one, isCommit: true }));
  return firstOfEach([...all, ...commits], writeText);
}
