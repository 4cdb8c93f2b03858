/** Distinguishes a timer's updates from a job's. A job ends, but a timer keeps updating the same row. */

import { grouped } from "../../../core/grouped.ts";
import { PAUSES_TO_END } from "../../../model/run/tolerances.ts";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";
import type { Lives } from "../../../service/stores/changes/row-lives.ts";
import { kindOfWork } from "./lateness.ts";
import type { SampleChange, SeenSample } from "./samples.ts";

/**
 * Returns the kinds of update (`kindOfWork`) that are still repeating on the samples' rows. `untilMs` is the time up to
 * which the log was read.
 */
export function timersOf(samples: readonly SeenSample[], lives: Lives, untilMs: number): ReadonlySet<string> {
  const repeated = samples.flatMap(({ changes }) => {
    const late = changes.filter(({ change, isLate, isUntied }) => change.kind === "update" && isLate && !isUntied);
    return [...grouped(late, ({ change }) => lives.get(change)).values()]
      .flatMap((ofRow) => [...grouped(ofRow, ({ change }) => kindOfWork(change)).values()])
      .filter((same) => same.length > 1);
  });
  const kinds = [...grouped(repeated, (same) => kindOfWork(same[0].change))];
  // Decide by the majority of rows, because the last sample's job may still be running.
  const isTimer = (rows: readonly (readonly SampleChange[])[]): boolean =>
    2 * rows.filter((updates) => goOn(updates, untilMs)).length > rows.length;
  return new Set(kinds.flatMap(([kind, rows]) => (isTimer(rows) ? kind : [])));
}

export function timerTest(timers: ReadonlySet<string>): (update: RowChange) => boolean {
  return (update) => timers.size > 0 && timers.has(kindOfWork(update));
}

function goOn(updates: readonly SampleChange[], untilMs: number): boolean {
  const times = updates.map(({ commit }) => commit.atMs);
  const pauseMs = times.reduce((longest, at, index) => Math.max(longest, at - (times[index - 1] ?? at)), 0);
  return untilMs - (times.at(-1) ?? 0) <= PAUSES_TO_END * pauseMs;
}
