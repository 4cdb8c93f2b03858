/** The conditions that trigger a defect. */
import type { KeylessKind } from "../../model/run/related.ts";

/** The triggers, from the most common to the rarest. */
export const TRIGGERS = [
  "plain",
  "concurrent",
  "error",
  "other-request",
  "crash",
  "stall",
  "store-loss",
  "load",
] as const;

export type Trigger = (typeof TRIGGERS)[number];

/**
 * Describes a trigger. `action` is set for an action without a key. The text never claims that no fault is needed,
 * which only a control experiment can show.
 */
export function triggerText(trigger: Trigger, action: KeylessKind | undefined, otherRequests?: number): string {
  if (otherRequests) return `probably other traffic: ${otherRequests} requests with other keys were in flight`;
  const noun = action === "scheduled" ? "run" : "request";
  if (action !== undefined && trigger === "plain") return `one ${noun} at a time`;
  return trigger === "concurrent" ? `concurrent ${noun}s` : TRIGGER_WORDS[trigger];
}

const TRIGGER_WORDS: Readonly<Record<Exclude<Trigger, "concurrent">, string>> = {
  plain: "one request at a time for this key",
  error: "an error, a network fault, or a lost response",
  "other-request": "requests that differ",
  crash: "a process that crashes or restarts",
  stall: "a request that stalls",
  "store-loss": "a store that evicts, restarts, or fails over",
  load: "many requests at once",
};
