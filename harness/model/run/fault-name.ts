/** Readable fault names for messages. A reader would have to look up the ids in the manual. */

const FAULTS: Readonly<Record<string, string>> = {
  delay: "a delay",
  throw: "an injected error",
  hang: "a hang",
  processor: "a failed call to a provider",
  "lost-holder": "a lost request",
  "held-statement": "a held statement",
  "pause-replica": "a freeze of the process",
  "kill-replica": "a kill of the process",
  "stop-replica": "a restart of the process",
  "replica-ended": "an exit of the process",
  "slow-commit": "a slow commit",
  "commit-refused": "a commit that the store refuses",
  "kill-command": "a kill of the command",
  redeploy: "a deployment of another version",
  "skewed-clock": "a restart with a wrong clock",
  "write-refused": "a write that the database refuses",
  "sessions-ended": "the end of all database sessions",
  "database-crash": "a crash of the database",
  "reply-lost": "a lost reply of a store",
  "store-evicts": "an eviction of keys from the store",
  "store-restarts": "a restart of the store",
  "store-fails-over": "a failover of the store",
  "serialization-failure": "a serialization failure",
  deadlock: "a deadlock",
  "statement-timeout": "a statement timeout",
  "connections-exhausted": "a lack of database connections",
  latency: "a slow network",
  bandwidth: "a slow network",
  slicer: "a network that sends small pieces",
  "slow-close": "connections that close late",
  "reset-before-arrival": "a reset before the request arrives",
  "reset-after-execution": "a reset before the response",
  "truncated-answer": "a response that is cut off",
  "black-hole-request": "a lost request",
  "black-hole-answer": "a lost response",
  "link-down": "a connection that is down",
};

/** Prefixes for faults in a worker. The name of the worker is appended. */
const WORKER_FAULTS: Readonly<Record<string, string>> = {
  "slow-worker": "a delay of",
  "kill-worker": "a kill of",
  "pause-worker": "a freeze of",
  "worker-error": "an injected error in",
};

/** Describes a fault at a statement, such as "`insert into orders` in mysql ends in a deadlock". */
export function statementClause(fault: string, place: string): string {
  if (fault === "write-refused") return `the database refuses ${place}`;
  return fault === "reply-lost" ? `the reply to ${place} is lost` : `${place} ends in ${faultName(fault)}`;
}

export function faultName(id: string, worker = "the worker"): string {
  if (id in WORKER_FAULTS) return `${WORKER_FAULTS[id]} ${worker}`;
  return FAULTS[id] ?? `the fault ${id}`;
}
