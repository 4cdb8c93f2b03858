/** Plans a request alone if it seems to repeat a step: it has equal calls or bookings, or twice its amount. */

import { isDeepStrictEqual } from "node:util";
import { firstOfEach, grouped } from "../../../../core/grouped.ts";
import type { EffectBound, EffectPattern } from "../../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { TIME } from "../../../../model/text/dates.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import { partsOf, quantitiesOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { isStrict } from "./answers.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan } from "./bound-plan.ts";

export async function equalEffectPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run, baselines, comparison } = route;
  const { trial, points } = await baselines.of([run.name]);
  const { changes } = trial.end;
  const effects = run.judge.bookingsIn(run.record(), changes);
  const amounts = quantitiesOf(request);
  const bounds = onePerSite(effects).flatMap(({ place, column }): readonly EffectBound[] => {
    const own = changes.filter((one) => one.place === place);
    if (column === undefined) {
      const alike = [...grouped(own, ({ cells }) => String(Object.entries(cells).sort())).values()];
      const isOnce = isStrict(route, "equalEffects");
      // A request often has a 2 by chance, so the answer `once` overrules that sign.
      const isUnasked = (count: number): boolean => (isOnce && count === 2) || !asksFor(request, count);
      const twins = alike.map(equalOnesIn).find(({ length }) => length > 1 && isUnasked(length)) ?? [];
      const [twin] = twins;
      if (twin === undefined || !(isOnce || hasEqualRows(request, place))) return [];
      const count = twins.length === 2 ? "two" : twins.length;
      const words = `one request makes ${count} equal ${twin.kind === "call" ? "calls to" : "rows in"} ${EFFECT}`;
      const cells = Object.entries(twin.cells).filter(([name]) => !(`${place}.${name}` in comparison.varying));
      return [{ kind: "equalEffects", effects: [{ place, cells: Object.fromEntries(cells) }], most: 1, words }];
    }
    const writes = points.filter(({ at }) => at.kind === "write" && at.place === baseNameOf(place));
    const sizeOf = ({ cells, was }: StateChange): number => Math.abs(Number(cells[column]) - Number(was?.[column]));
    // Two items of one product also make two writes, so the amount must be in the request only once.
    const isDoubled = (one: StateChange): boolean =>
      amounts.filter((amount) => 2 * amount === sizeOf(one)).length === 1 && !amounts.includes(sizeOf(one));
    const doubled = writes.length >= 2 * own.length ? own.find(isDoubled) : undefined;
    if (doubled === undefined) return [];
    const words = `one request for ${sizeOf(doubled) / 2} changes ${EFFECT} twice, by ${sizeOf(doubled)} in all`;
    return [
      {
        kind: "equalEffects",
        effects: [{ place, column, cells: { [column]: doubled.cells[column] ?? null } }],
        most: 0,
        words,
      },
    ];
  });
  return bounds.map((bound) => boundPlan(route, request, bound));
}

/** An import has thousands of bookings in one table, so a search takes each table or column only once. */
export function onePerSite(effects: readonly EffectPattern[]): readonly EffectPattern[] {
  return firstOfEach(effects, ({ place, column }) => `${place} ${column}`);
}

function equalOnesIn(changes: readonly StateChange[]): readonly StateChange[] {
  const twin = changes.find((one) => changes.some((other) => one !== other && isDeepStrictEqual(one, other)));
  return changes.filter((one) => isDeepStrictEqual(one, twin));
}

/** Whether the request names this number of a thing, or lists one thing several times. */
function asksFor({ request, route }: JourneyRequest, count: number): boolean {
  const fields = partsOf(request, route).filter((one) => one.place === "field");
  const items = fields.map(({ name, value }) => `${name.replace(/\d+/g, "")}=${value}`);
  const hasCount = fields.some(({ name, value }) => String(value) === String(count) && !mayNameId(name));
  return hasCount || new Set(items).size < items.length;
}

function hasEqualRows(request: JourneyRequest, place: string): boolean {
  const rows = newRowsOf(request, place);
  return new Set(rows).size < rows.length;
}

/**
 * The request's new rows or calls as texts, without their own ids and times. Its `changes` mask all new ids, so they
 * cannot tell the rows of two new objects apart.
 */
export function newRowsOf({ before, settled }: JourneyRequest, place: string): readonly string[] {
  return changedRows(before, settled)
    .filter((one) => one.place === place && one.before === undefined)
    .map(({ table, after = {} }) =>
      JSON.stringify(Object.entries(after).filter(([name]) => !table.key.includes(name))).replace(TIME, ""),
    );
}
