/** Lists the results of the `effects` and `totals` queries in which the self-check can plant a defect. */

import { grouped } from "../../../core/grouped.ts";
import type { Defect, Place, Victim } from "../../../model/judging/place.ts";
import { FACTORS } from "../../../model/judging/place.ts";
import type { Effect } from "../../../model/run/event.ts";
import { extended } from "../../../model/run/extended.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { acknowledgementsByReference } from "../evidence/effects/acknowledgement.ts";
import { rememberedReferences } from "../evidence/effects/reference-use.ts";

type Planter = (history: History, defect: Defect, references: readonly string[]) => History;

export function queryPlaces(recorded: RunHistory): readonly Place[] {
  const { run, scenarios } = recorded;
  if (run === null || run.isRelated || !(run.books.effects || run.books.totals)) return [];
  return [...grouped(scenarios.flatMap(victimsIn), ({ operation }) => operation)].flatMap(([operation, own]) => {
    const placeOf = (name: string, has: (history: History, reference: string) => boolean, planter: Planter): Place => ({
      operation,
      name,
      excuses: {},
      choices: [],
      victims: own.filter(({ history, reference }) => has(history, reference)),
      plant: (defect, victims) =>
        defect === "wrong-amount" && planter === inEffects ? null : planted(recorded, planter, defect, victims),
    });
    const totals = Object.entries(run.endpoints[operation]?.totals?.columns ?? {}).filter(([, plain]) => Number(plain));
    return [
      ...(run.books.effects ? [{ ...placeOf("the effects query", hasOneEffect, inEffects), amount: "1 row" }] : []),
      ...totals.map(([column]) => placeOf(`${column} of the totals query`, hasTotals, inTotals(column))),
    ];
  });
}

/**
 * Selects the operations that can get a planted defect: successful default requests that share no key or marker with
 * another.
 */
function victimsIn(history: History, scenario: number) {
  const victims = rememberedReferences(history).flatMap(({ reference, operations, attempts, requests }) => {
    const kinds = operations.flatMap((one) => one.kinds);
    const isPlain = kinds.every(({ payload, key }) => payload.kind === "original" && key !== null);
    const isAlone = requests === 1 && acknowledgementsByReference(history).get(reference)?.references.size === 1;
    if (kinds[0] === undefined || !isPlain || !isAlone) return [];
    const isDisturbed = history.faults.length > 0 || !attempts.some((one) => isSuccess(history, one));
    return { operation: kinds[0].endpoint, history, scenario, reference, isRetried: attempts.length > 1, isDisturbed };
  });
  history.putAway();
  return victims;
}

function planted(recorded: RunHistory, planter: Planter, defect: Defect, victims: readonly Victim[]): RunHistory {
  const scenarios = recorded.scenarios.map((history, index) => {
    const references = victims.flatMap(({ scenario, reference }) => (scenario === index ? reference : []));
    return references.length === 0 ? history : planter(history, defect, references);
  });
  return { ...recorded, scenarios };
}

function hasOneEffect({ effects }: History, reference: string): boolean {
  return effects.known && effects.value.get(reference)?.length === 1;
}

function hasTotals({ totals }: History, reference: string): boolean {
  return totals.known && totals.value.has(reference);
}

function inEffects(history: History, defect: Defect, references: readonly string[]): History {
  const value = new Map(history.effects.known ? history.effects.value : []);
  for (const reference of references) {
    const own = value.get(reference) ?? [];
    value.set(reference, defect === "second" ? [...own, ...own] : []);
  }
  return extended(history, { effects: { known: true, value } });
}

function inTotals(column: string): Planter {
  return (history, defect, references) => {
    const value = new Map<string, Effect>(history.totals.known ? history.totals.value : []);
    const factor = FACTORS[defect];
    for (const reference of references) {
      const own = value.get(reference);
      const columns = { ...own?.columns, [column]: String(Number(own?.columns[column]) * factor) };
      if (own !== undefined) value.set(reference, { ...own, columns });
    }
    return extended(history, { totals: { known: true, value } });
  };
}
