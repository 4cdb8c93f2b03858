/** Counts an operation's executions from the `effects` query. */
import { parseJson, valueAt } from "../../../core/json.ts";
import type { Effect } from "../../../model/run/event.ts";
import type { History } from "../../../model/run/history.ts";
import { endpointOf, isSuccess } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { mayLackMarker } from "../evidence/effects/acknowledgement.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { oncePerHistory } from "../evidence/once.ts";

export function fromQuery(history: History, use: ReferenceUse): readonly Tally[] {
  if (!history.effects.known) {
    // An incomplete list can prove only duplicates. If it shows none, responses may still reveal one.
    const least = history.effects.atLeast?.get(use.reference)?.length ?? 0;
    return least > 1 ? [{ source: "query", site: "effects", least, most: Infinity, isProof: true, isMain: true }] : [];
  }
  const effects = history.effects.value.get(use.reference) ?? [];
  const unstored = unstoredOf(history, use, effects);
  const count = {
    least: effects.length,
    most: effects.length,
    isProof: true,
    isMain: true,
    isLate: isQueryLate(history, use),
  };
  return [{ source: "query", site: "effects", ...count, ...(unstored.length > 0 && { unstored }) }];
}

/** Whether the rows that the queries read are written after the response. */
export function isQueryLate(history: History, { reference, attempts: [first] }: ReferenceUse): boolean {
  const isLate = first !== undefined && endpointOf(history, first).isEffectLate === true;
  return isLate || (history.footprints?.lateQueries?.has(reference) ?? false);
}

/**
 * Finds successful attempts whose response has an `id` that no stored effect has. Applies only if another response's
 * `id` does match, which shows that the ids are comparable.
 */
function unstoredOf(history: History, { attempts, operations }: ReferenceUse, effects: readonly Effect[]): string[] {
  if (attempts.length < 2 || operations.length > 1 || effects[0]?.columns["id"] === undefined) return [];
  const successes = attempts.filter((one) => isSuccess(history, one));
  const byBody = new Map(successes.toReversed().map((one) => [one.outcome.body.text, one]));
  if (byBody.size < 2 || successes.some(({ attempt }) => mayLackMarker(attempt))) return [];
  const ids = [...byBody].flatMap(([text, one]) => {
    const id = valueAt(parseJson(text), endpointOf(history, one).answer?.["id"] ?? "/id");
    return typeof id === "string" || Number.isSafeInteger(id) ? { id: String(id), attempt: one.attempt.id } : [];
  });
  if (!ids.some(({ id }) => effects.some(({ columns }) => columns["id"] === id))) return [];
  return ids.flatMap(({ id, attempt }) => (storedIds(history).has(id) ? [] : attempt));
}

const storedIds = oncePerHistory(
  ({ effects }) => new Set(effects.known ? [...effects.value.values()].flat().map(({ columns }) => columns["id"]) : []),
);
