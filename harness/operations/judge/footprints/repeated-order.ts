/**
 * Distinguishes an order that each retry inserts again from a request log, when the request has neither a marker nor an
 * amount.
 */

import { senseOfTable } from "../../../model/run/usual-names.ts";
import { mayBeGuessed } from "./guesses.ts";
import { areTogether, type Measure } from "./measures.ts";

type Observed = Parameters<typeof mayBeGuessed>[0];

/**
 * An order has the key and a quantity, and is committed with line items that also have a quantity. A log may meet one
 * of these conditions. Retries must also repeat every regular write, because a log comes with a real effect that they
 * do not repeat.
 */
export function isRepeatedOrder(measure: Observed, all: readonly Observed[]): boolean {
  const isLine = (one: Observed): boolean =>
    one !== measure && hasSubstance(one) && one.traits.has("link") && areTogether(one, measure);
  return measure.traits.has("key") && hasSubstance(measure) && all.some(isLine) && !all.some(isGuarded);
}

function hasSubstance(measure: Observed): boolean {
  const { kind, table, traits, isPerAttempt, isTransient, isByOthers, isWrittenByRefused } = measure;
  const mayBeLog = isByOthers || isWrittenByRefused || !mayBeGuessed(measure) || senseOfTable(table) === "maybe-log";
  return kind === "rows" && isPerAttempt && !isTransient && traits.has("quantity") && !mayBeLog;
}

function isGuarded({ isPerAttempt, isOptional }: Measure): boolean {
  return !isPerAttempt && !isOptional;
}
