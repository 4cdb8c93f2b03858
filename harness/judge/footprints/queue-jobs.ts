/**
 * A job in a queue is no effect if the run sees its work: a second job does harm only if it repeats that work, and a
 * missing job leaves it undone.
 */
import type { CallSite } from "../../model/run/outbound.ts";
import { isInRedis } from "../../model/run/writes.ts";
import type { Footprint, Part } from "./roles.ts";

/** `calls`: those of a fault-free operation. With two queues, the work that is seen may be that of only one. */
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
