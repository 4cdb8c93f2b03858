/** The stored effects of one operation, and which response names which effect. */
import type { Effect } from "../model/run/event.ts";
import { type OutboundCall, resultWordOf } from "../model/run/outbound.ts";
import type { StoryCall, StoryEffect, StoryRequest } from "./story.ts";

/** Further effects are only counted by the page. */
export const EFFECTS_MAX = 60;

export function effectsOf(
  effects: readonly Effect[] | null,
  thing: string,
  requests: readonly StoryRequest[],
): readonly StoryEffect[] | null {
  if (effects === null) return null;
  const rows = effects.map(({ columns }) => columns);
  const telling = columnThatDiffers(rows);
  return rows.slice(0, EFFECTS_MAX).map((columns, index) => {
    const value = telling === null ? null : (columns[telling] ?? null);
    return { name: `${thing} ${value ?? index + 1}`, request: namedBy(value, requests), columns };
  });
}

export function chargesOf(
  calls: readonly OutboundCall[],
  requests: readonly StoryRequest[],
): readonly StoryEffect[] | null {
  const charges = calls.filter(({ result }) => result === "executed" || result === "declined");
  if (charges.length === 0) return null;
  return charges.slice(0, EFFECTS_MAX).map(({ id = "", key, amount = "", result }, index) => ({
    name: `charge ${index + 1}`,
    request: namedBy(id, requests),
    columns: { id, key: key ?? "none", amount, status: result === "executed" ? "succeeded" : result },
  }));
}

export function callsOf(calls: readonly OutboundCall[]): readonly StoryCall[] | null {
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

/** The first request whose response has the value as a whole JSON value. */
export function namedBy(value: string | null, requests: readonly StoryRequest[]): string | null {
  if (value === null || value === "") return null;
  const named = requests.find(({ answer }) => valuesIn(answer.body).has(value));
  return named?.id ?? null;
}

function valuesIn(body: string): ReadonlySet<string> {
  try {
    const value: unknown = JSON.parse(body);
    const values = typeof value === "object" && value !== null ? Object.values(value) : [];
    return new Set(values.filter((one) => ["string", "number"].includes(typeof one)).map(String));
  } catch {
    return new Set();
  }
}
