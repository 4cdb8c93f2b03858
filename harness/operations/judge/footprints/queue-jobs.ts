/**
 * A queued job does not count as an effect if the run can observe its work. A duplicate or missing job then shows as
 * duplicate or missing work.
 */
import type { CallSite } from "../../../model/run/outbound.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import type { Footprint, Part } from "./roles.ts";

/**
 * `calls` are the calls of a fault-free operation. Does nothing if there are two queues, because the observed work may
 * come from only one.
 */
export function withoutSeenJob(footprint: Footprint, calls: readonly CallSite[]): Footprint {
  const { parts, main } = footprint;
  const [job, ...others] = parts.filter(isJob);
  if (job === undefined || others.length > 0 || job.role !== "unclear" || job.unit !== 1 || job === main)
    return footprint;
  const hasCall = calls.some(({ isAwaited, isRequired, due }) => !isAwaited && isRequired !== false && due);
  if (!hasCall && !parts.some(isLateEffect)) return footprint;
  return { main, parts: parts.map((part) => (part === job ? { ...part, role: "log", isSeenJob: true } : part)) };
}

function isJob(part: Part): boolean {
  return isInRedis(part) && part.kind === "rows" && part.isTransient && !part.isTemporary;
}

function isLateEffect({ role, traits, isOptional }: Part): boolean {
  return role === "effect" && traits.has("late") && !isOptional;
}
