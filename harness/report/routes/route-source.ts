/** The line of code for a failed trial that has no repair. */
import type { Source } from "../../core/source-line.ts";
import { deedsOf } from "../trace/deeds.ts";
import { staleReads } from "../trace/stale-reads.ts";
import { isLasting, placeOf } from "../trace/timeline.ts";
import type { FailedTrial } from "./failed-trial.ts";

/**
 * The harm often shows far from its cause, such as in the job that sends a mail. A guard belongs at the only stale read,
 * or before the first write that the repeat makes again. Undefined: the trace decides.
 */
export function routeSource({ history, route: { disturbance } }: FailedTrial): Source | undefined {
  const { trace, attempts } = history;
  if (!trace?.steps.some(({ source }) => source)) return undefined;
  const deeds = deedsOf(history, trace.steps, attempts);
  const stale = disturbance === "race" ? staleReads(deeds).map(({ read }) => read.step) : [];
  if (new Set(stale.map(({ text }) => text)).size === 1) return stale[0]?.source;
  if (disturbance !== "repeat") return undefined;
  const writesOf = (at: number) => deeds.filter((one) => isLasting(one) && one.makers[0] === attempts.at(at));
  const places = writesOf(0).map(placeOf);
  return writesOf(-1).find((one) => places.includes(placeOf(one)))?.step.source;
}
