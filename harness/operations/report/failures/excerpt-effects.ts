/** Lists the stored effects of one operation, and links each to the response that contains its id. */
import { bodyFields, fieldText } from "../../../model/client/request-fields.ts";
import type { Effect } from "../../../model/run/event.ts";
import type { Recorded } from "../../../model/run/history.ts";
import { type OutboundCall, resultWordOf } from "../../../model/run/outbound.ts";
import type { ExcerptCall, ExcerptEffect } from "../../../report/failures/excerpt.ts";

/** The maximum number of effects to list. The page only counts further ones. */
export const EFFECTS_MAX = 60;

export function effectsOf(
  effects: readonly Effect[] | null,
  thing: string,
  requests: readonly Recorded[],
): readonly ExcerptEffect[] | null {
  if (effects === null) return null;
  const rows = effects.map(({ columns }) => columns);
  const telling = columnThatDiffers(rows);
  return rows.slice(0, EFFECTS_MAX).map((columns, index) => {
    const value = telling === null ? null : (columns[telling] ?? null);
    return { name: `${thing} ${value ?? index + 1}`, request: namedBy(value, requests, telling ?? ""), columns };
  });
}

export function chargesOf(
  calls: readonly OutboundCall[],
  requests: readonly Recorded[],
): readonly ExcerptEffect[] | null {
  const charges = calls.filter(({ result }) => result === "executed" || result === "declined");
  if (charges.length === 0) return null;
  return charges.slice(0, EFFECTS_MAX).map(({ id = "", key, amount = "", result }, index) => ({
    name: `charge ${index + 1}`,
    request: namedBy(id, requests),
    columns: { id, key: key ?? "none", amount, status: result === "executed" ? "succeeded" : result },
  }));
}

export function callsOf(calls: readonly OutboundCall[]): readonly ExcerptCall[] | null {
  if (calls.length === 0) return null;
  return calls
    .slice(0, EFFECTS_MAX)
    .map((call) => ({ kind: call.result === "read" ? "query" : "charge", key: call.key, result: resultWordOf(call) }));
}

/** The first column by which the rows can be told apart, usually the id. */
function columnThatDiffers(rows: readonly Readonly<Record<string, string>>[]): string | null {
  const names = Object.keys(rows[0] ?? {});
  if (rows.length === 1) return names.includes("id") ? "id" : null;
  return names.find((name) => new Set(rows.map((row) => row[name])).size === rows.length) ?? null;
}

/**
 * The minimum length at which a value alone identifies an effect. A shorter value may match an amount or a count by
 * chance.
 */
const DISTINCT_CHARACTERS = 8;

/**
 * Returns the id of the first request whose response contains `value`. A short value counts only in a field named like
 * `column`.
 */
export function namedBy(value: string | null, requests: readonly Recorded[], column = "id"): string | null {
  if (value === null || value === "") return null;
  const plain = (name: string): string => name.replace(/[\W_]/g, "").toLowerCase();
  const isField = (pointer: string): boolean =>
    value.length >= DISTINCT_CHARACTERS || plain(pointer.replace(/^\/(data|result)\b/, "")) === plain(column);
  const named = requests.find(({ outcome }) => {
    const fields = bodyFields(outcome.kind === "responded" ? outcome.body.text : "", "");
    return [...fields.keys()].some((pointer) => isField(pointer) && fieldText(fields, pointer) === value);
  });
  return named?.attempt.id ?? null;
}
