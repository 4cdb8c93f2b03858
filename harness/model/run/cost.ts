/** What a store counts for one request. */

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
