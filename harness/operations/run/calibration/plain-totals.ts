/**
 * Measures what one fault-free request adds to the `totals` query. Repeated operations are compared with this baseline.
 */

import { Failure } from "../../../core/fail.ts";
import type { GroundTruthReading, PlainTotals } from "../../../model/run/event.ts";
import { EFFECT_WITHIN_MS } from "../../../model/run/tolerances.ts";
import { type Attempt, requestWithoutNames } from "../../../model/target/operation.ts";
import type { Stage } from "../stage.ts";
import { readUntil } from "./plain-request.ts";
import { unreadableText } from "./unreadable.ts";

/**
 * Returns the totals of each operation. `attempts` are plain requests that were sent once and acknowledged. Throws a
 * `not-ready` failure if the totals show none of them.
 */
export async function plainTotals(
  stage: Stage,
  attempts: readonly Attempt[],
): Promise<Readonly<Record<string, PlainTotals>>> {
  const { totals } = stage.target.file;
  if (totals === undefined) return {};
  // Wait for a total to appear, because the service may write it shortly after the response.
  await readUntil(stage, (one) => attempts.some((attempt) => columnsOf(one, attempt) !== null), EFFECT_WITHIN_MS);
  const groundTruth = await stage.groundTruth.readWhenQuiet(EFFECT_WITHIN_MS);
  if (groundTruth.failure !== null) throw new Failure("not-ready", unreadableText(stage.target, groundTruth));
  const found = new Map<string, PlainTotals>();
  for (const attempt of attempts) {
    const columns = columnsOf(groundTruth, attempt);
    if (columns === null) continue;
    const known = found.get(attempt.endpoint);
    found.set(attempt.endpoint, {
      request: requestWithoutNames(attempt),
      columns: known === undefined ? columns : equalIn(known.columns, columns),
    });
  }
  if (found.size > 0) return Object.fromEntries(found);
  throw new Failure(
    "not-ready",
    `${stage.target.file.name}: plain requests were acknowledged, and within ${EFFECT_WITHIN_MS} ms \`totals\` shows no row whose \`operation\` is the marker of one of them, such as ${attempts[0]?.reference}`,
  );
}

function columnsOf({ totals }: GroundTruthReading, { reference }: Attempt): PlainTotals["columns"] | null {
  return totals?.find(({ operation }) => operation === reference)?.columns ?? null;
}

/**
 * Keeps the columns with the same value for both requests. Other columns, such as a running balance, do not describe a
 * single operation.
 */
function equalIn(one: PlainTotals["columns"], other: PlainTotals["columns"]): PlainTotals["columns"] {
  return Object.fromEntries(Object.entries(one).filter(([column, value]) => other[column] === value));
}
