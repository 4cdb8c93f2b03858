/** Runs the SQL queries in the target file's `rules` once. Each query is read-only and has a database timeout. */
import { messageOf } from "../../../core/fail.ts";
import { grouped } from "../../../core/grouped.ts";
import { sqlAt } from "../../../service/stores/list.ts";
import type { Row } from "../../../service/stores/reading.ts";
import type { PlacedRule } from "./placed-rules.ts";

/** Tolerance for recognising a query timeout, because a timer may fire slightly early. */
const TIMER_MS = 5;

export type RuleResult = { readonly rule: PlacedRule } & (
  | { readonly rows: readonly Row[] }
  | { readonly failure: string; readonly isSlow: boolean }
);

export interface RuleReader {
  /** The base directory of a relative SQLite path. `names` has the values of the placeholders in that path. */
  readonly directory: string;
  readonly names: Readonly<Record<string, string>>;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

/** Returns each rule's rows or error. The promise rejects only if the signal is aborted. */
export async function readRules(rules: readonly PlacedRule[], reader: RuleReader): Promise<readonly RuleResult[]> {
  const byUrl = [...grouped(rules, ({ url }) => url)];
  return (await Promise.all(byUrl.map(([url, same]) => readAt(url, same, reader)))).flat();
}

/**
 * Runs all queries in one database session. After an error, runs each query separately, so that a broken rule does not
 * hide the results of the others.
 */
async function readAt(url: string, rules: readonly PlacedRule[], reader: RuleReader): Promise<readonly RuleResult[]> {
  const { limitMs, signal } = reader;
  const { query, timeLimit } = sqlAt(url, reader);
  const first = timeLimit === undefined ? [] : [timeLimit(limitMs)];
  const began = performance.now();
  try {
    const readings = await query(url, [...first, ...rules.map(({ sql }) => sql)], signal, limitMs);
    return rules.map((rule, index) => {
      const reading = readings[first.length + index];
      if (reading === undefined) throw new Error("the database gave no result");
      return { rule, rows: reading.rows };
    });
  } catch (error) {
    signal.throwIfAborted();
    const isSlow = performance.now() - began >= limitMs - TIMER_MS;
    if (rules.length === 1) return rules.map((rule) => ({ rule, failure: messageOf(error), isSlow }));
    const results: RuleResult[] = [];
    for (const rule of rules) results.push(...(await readAt(url, [rule], reader)));
    return results;
  }
}
