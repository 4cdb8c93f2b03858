/** The faults that wait for a write or a call of a journey. */
import { grouped } from "../../core/grouped.ts";
import { isPattern } from "../../model/run/writes.ts";
import type { Aim } from "../aimed-faults.ts";
import { writeText } from "../write-kinds.ts";
import type { ReadyJourneys } from "./ready-journeys.ts";

export function journeyAims({ stage, changes, journeys, reader, plays }: ReadyJourneys): readonly Aim[] {
  const steps = journeys.flatMap((one) => one.steps).filter(({ isOnce }) => isOnce);
  const calls = [...reader.sites.values()].flatMap(({ kind, name }) => (kind === "calls" ? name : []));
  const [awaited, late] = [
    calls.filter((site) => steps.some(({ unit }) => unit.has(site)) && !plays.late.has(site)),
    calls.filter((site) => plays.late.has(site)),
  ];
  const all = changes
    .filter(
      ({ kind, place }) => kind !== "delete" && !isPattern(place) && steps.some(({ places }) => places.includes(place)),
    )
    .map(({ place, was }) => {
      const columns = was ? [...new Set(Object.keys(was).map((one) => one.replace(/\/.*/s, "")))] : null;
      return { table: place, columns, isCommit: false, count: 1, isOfJob: false };
    });
  const writes = stage.running.controls.database ? [...grouped(all, writeText).values()].map(([first]) => first) : [];
  return [
    ...(awaited.length > 0 ? [{ id: "call-reply-lost", calls: awaited.map((site) => ({ site })) } as const] : []),
    ...(late.length > 0 ? [{ id: "job-call-failed", calls: late.map((site) => ({ site })) } as const] : []),
    ...(writes.length > 0 ? [{ id: "write-refused", writes } as const] : []),
    ...[...awaited, ...late].map((site): Aim => ({ id: "kill-worker", site, position: "after" })),
  ];
}
