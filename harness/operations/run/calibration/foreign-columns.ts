/**
 * Finds columns of `effects` that have the name of a response field but another meaning. For example, the `id` of a
 * ledger row is often not the order's `id`. One fault-free request reveals such a column, because the two values
 * differ.
 */

import { parseJson } from "../../../core/json.ts";
import type { Effect } from "../../../model/run/event.ts";
import type { Attempt } from "../../../model/target/operation.ts";

/** Names that often hold different ids in the database and in responses. */
const ID_NAMES = /(^|_)(id|uuid|guid|no|number|seq|version|revision)$/i;

export function foreignColumns({ columns }: Effect, response: string): readonly string[] {
  const shown = parseJson(response);
  if (typeof shown !== "object" || shown === null) return [];
  return Object.entries(columns).flatMap(([column, value]) => {
    const other = (shown as Readonly<Record<string, unknown>>)[column];
    const isComparable = typeof other === "string" || typeof other === "number";
    return isComparable && ID_NAMES.test(column) && String(other) !== value ? [column] : [];
  });
}

/**
 * Tells the user that the `foreign` columns are not compared with the response, and how to declare that in the target
 * file.
 */
export function foreignColumnNote(endpoint: string, foreign: readonly string[], { columns }: Effect): string {
  const own = Object.keys(columns).filter((column) => !foreign.includes(column));
  const response = own.length === 0 ? "{}" : `{ ${own.map((column) => `${column}: /${column}`).join(", ")} }`;
  return `the ${foreign.join(" and ")} in \`effects\` differs from the value in the response to ${endpoint}, so they are not compared. To make this explicit, set \`operations.${endpoint}.answer: ${response}\``;
}

/**
 * The columns that are not compared when the response comes before the effect. That response has the id and state of
 * the job, so only columns that the request names are compared.
 */
export function columnsOfJob({ columns }: Effect, { request }: Attempt): readonly string[] {
  return Object.keys(columns).filter((column) => ID_NAMES.test(column) || !request.body.includes(column));
}
