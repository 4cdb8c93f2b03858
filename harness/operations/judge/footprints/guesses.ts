/**
 * Guesses from names and other weak evidence whether a write is an effect. Without `tables.undecided: inconclusive`, a
 * question cannot fail a run, so these guesses turn the likeliest questions into failures. They never remove a
 * question.
 */

import { isNamedAsBookkeeping, senseOfColumn, senseOfTable } from "../../../model/run/usual-names.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import { areTogether, type Measure } from "./measures.ts";

type Guessed = Measure & { readonly isWrittenByRefused: boolean; readonly isRepeatedUnprovoked: boolean };

export function isLikelyMain(measure: Guessed, all: readonly Measure[]): boolean {
  const { traits, table, kind, isPerAttempt, isWrittenByRefused } = measure;
  if (!mayBeGuessed(measure) || measure.isTransient) return false;
  const isAlone = all.every((one) => one.table === table);
  const isLogLike = senseOfTable(table) === "maybe-log";
  if (kind === "sum") return !isLogLike && isQuantity(measure) && !(isPerAttempt && isWrittenByRefused);
  if (!isPerAttempt) return !isLogLike || isAlone;
  const isUnprotected = all.every((one) => one.isPerAttempt || one.table === table);
  return isUnprotected && !isLogLike && !isWrittenByRefused && (traits.has("marker") || traits.has("link"));
}

/**
 * Whether a row with the idempotency key looks like the business record itself, such as an order, instead of a key
 * record.
 */
export function isLikelyOrder(measure: Guessed): boolean {
  return mayBeGuessed(measure) && measure.traits.has("marker") && measure.traits.has("quantity");
}

export function isLikelyEffect(measure: Guessed, main: Measure | undefined): boolean {
  const { traits, table, column = "", kind, isPerAttempt, isTransient } = measure;
  const sense = senseOfTable(table);
  if (!mayBeGuessed(measure) || sense === "maybe-log" || measure.isWrittenByRefused) return false;
  if (traits.has("late")) return kind === "rows" && sense === "effect" && !isTransient && !isPerAttempt;
  const isWithMain = main !== undefined && areTogether(measure, main);
  if (kind === "sum")
    return isQuantity(measure) && (isWithMain || !isPerAttempt || senseOfColumn(column) === "quantity");
  const hasSubstance = traits.has("quantity") || traits.has("link") || sense === "effect";
  // Short-lived rows need more evidence, because a job queue may get a row for each try.
  if (isTransient) return sense === "effect" && (isWithMain || !isPerAttempt);
  if (!isPerAttempt) return isWithMain || (hasSubstance && kind === "rows");
  return hasSubstance && isWithMain && (!traits.has("key") || sense === "effect");
}

export function mayBeGuessed(measure: Guessed): boolean {
  const { table, column, kind, unit, traits, isUneven, isRepeatedUnprovoked } = measure;
  // Most Redis keys are not effects, so only a number that is named like a quantity counts.
  if (isInRedis(measure) && (kind !== "sum" || measure.isTemporary || !isQuantity(measure))) return false;
  if (unit === null || isUneven || isRepeatedUnprovoked || traits.has("untied") || traits.has("request")) return false;
  if (isNamedAsBookkeeping(table) || traits.has("key-columns")) return false;
  return kind !== "sum" || senseOfColumn(column ?? "") !== "bookkeeping";
}

/** Whether a sum looks like a business quantity, as opposed to a request counter that grows by one. */
function isQuantity({ table, column = "", unit }: Measure): boolean {
  if (isInRedis({ table })) return senseOfColumn(`${table}_${column}`.replace(/\W+/g, "_")) === "quantity";
  return senseOfColumn(column) === "quantity" || Math.abs(unit ?? 1) !== 1;
}
