/** The costs that are measured at a store for one request. */

export const COSTS = [
  "statements",
  "round-trips",
  "commits",
  "wal-bytes",
  "row-bytes",
  "index-bytes",
  "dead-rows",
  "redis-commands",
] as const;

export type Cost = (typeof COSTS)[number];
