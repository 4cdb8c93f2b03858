/** The conditions that trigger a defect. */

/** The most common one first. */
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

export const TRIGGER_WORDS: Readonly<Record<Trigger, string>> = {
  plain: "one request at a time for this key, no injected fault",
  concurrent: "concurrent requests, no injected fault",
  error: "an error, a network fault, or a lost response",
  "other-request": "requests that differ, no injected fault",
  crash: "a process that crashes or restarts",
  stall: "a request that stalls",
  "store-loss": "a store that evicts, restarts, or fails over",
  load: "many requests at once, no injected fault",
};
