/**
 * Finds the writes of jobs that name no operation, such as an addition to a balance. They can be detected only by their
 * frequency.
 */

import { grouped } from "../../../core/grouped.ts";
import { STRAY_CHANGES_MIN } from "../../../model/run/tolerances.ts";
import type { OwnedChange } from "../../../service/stores/changes/change-log.ts";
import { differencesOf } from "./differences.ts";
import { kindOfWork } from "./lateness.ts";
import type { SeenSample } from "./samples.ts";

/** Returns kinds from `kindOfWork`. `untied` has all changes that name no operation, except those of setups. */
export function strayKindsIn(untied: readonly OwnedChange[], samples: readonly SeenSample[]): ReadonlySet<string> {
  const sampled = samples.flatMap(({ changes }) => changes);
  const ofRequests = new Set(sampled.flatMap(({ change, isLate }) => (isLate ? [] : kindOfWork(change))));
  const isInEachWindow = (kind: string): boolean =>
    samples.every((one) => one.kind !== "once" || one.changes.some(({ change }) => kindOfWork(change) === kind));
  // Keep only inserts and increments, which may be effects. A heartbeat only overwrites a timestamp or an expiring key.
  const adding = untied.filter(
    ({ change, commit }) =>
      !change.table.isTemporary &&
      (change.kind === "insert" ||
        (change.kind === "update" && differencesOf(change, commit.atMs).some(({ step }) => step !== null))),
  );
  const frequent = [...grouped(adding, ({ change }) => kindOfWork(change))].filter(
    ([, all]) => all.length >= STRAY_CHANGES_MIN,
  );
  return new Set(frequent.flatMap(([kind]) => (ofRequests.has(kind) && isInEachWindow(kind) ? [] : kind)));
}
