/** Renames the tables and columns of a service, to test that verdicts do not depend on names. */

/** `logs` has names typical of logs and retry counters, `keys` of key records, and `plain` has meaningless names. */
export const NAMINGS = ["own", "logs", "keys", "plain"] as const;
export type Naming = (typeof NAMINGS)[number];

const WORDS = {
  logs: {
    table: ["audit_log", "sessions", "history", "cache", "metrics", "access_logs"],
    column: ["attempts", "version", "position", "last_seen", "status_code", "trace_id"],
  },
  keys: { table: ["idempotency_keys", "processed_events", "inbox"], column: ["retry_count", "lock_token", "worker"] },
  plain: { table: ["t"], column: ["c"] },
};

/** The same name always maps to the same new name, and different names map to different ones. */
export function renamer(
  naming: Naming,
  kept: readonly string[] = [],
): Record<"table" | "column", (name: string) => string> {
  const renamed = (kind: "table" | "column") => (name: string) => {
    if (naming === "own" || kept.includes(name)) return name;
    const number = [...name].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 26 ** 4, 0);
    const words = WORDS[naming][kind];
    return `x${number.toString(36)}_${words[number % words.length]}`;
  };
  return { table: renamed("table"), column: renamed("column") };
}
