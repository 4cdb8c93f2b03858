/** Plans a request alone if it seems to do one step twice: two equal calls or bookings, or twice its amount. */

import { isDeepStrictEqual } from "node:util";
import { grouped } from "../../../core/grouped.ts";

import type { EffectBound } from "../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../model/run/effect-bound.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { changedRows } from "../../play/state/checkpoint.ts";
import { TIME } from "../../play/state/stored-times.ts";
import { partsOf, quantitiesOf } from "../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan, isStrict } from "./bound-plan.ts";

export async function equalEffectPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run } = route;
  const { trial, points } = await run.plays.of([run.name]);
  const { changes } = trial.end;
  const effects = run.judge.bookingsIn(run.record(), changes);
  const amounts = quantitiesOf(request);
  // An import has thousands of bookings in one table, so search each table only once.
  const sites = grouped(effects, ({ place, column }) => `${place} ${column}`);
  const bounds = [...sites.values()].flatMap(([{ place, column }]): readonly EffectBound[] => {
    const own = changes.filter((one) => one.place === place);
    if (column === undefined) {
      const alike = [...grouped(own, ({ cells }) => String(Object.entries(cells).sort())).values()];
      const [twin] = alike.flatMap(
        (some) => some.find((one) => some.filter((other) => isDeepStrictEqual(one, other)).length === 2) ?? [],
      );
      if (twin === undefined || !(isStrict(route, "equalEffects") || hasUnaskedTwins(request, place))) return [];
      const words = `one request makes two equal ${twin.kind === "call" ? "calls to" : "rows in"} ${EFFECT}`;
      const cells = Object.entries(twin.cells).filter(([name]) => !(`${place}.${name}` in run.plays.varying));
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
  return bounds.slice(0, 1).map((bound) => boundPlan(route, request, bound));
}

/** Whether two new rows differ only in their own ids and times, although the request does not ask for two of a thing. */
function hasUnaskedTwins({ request, route, before, settled }: JourneyRequest, place: string): boolean {
  const fields = partsOf(request, route).filter((one) => one.place === "field");
  const items = fields.map(({ name, value }) => `${name.replace(/\d+/g, "")}=${value}`);
  const asksForTwo =
    fields.some(({ name, value }) => String(value) === "2" && !/id$/i.test(name)) || new Set(items).size < items.length;
  // The changes mask new ids, so they cannot tell the rows of two new objects apart.
  const rows = changedRows(before, settled)
    .filter((one) => one.place === place && one.before === undefined)
    .map(({ table, after = {} }) =>
      JSON.stringify(Object.entries(after).filter(([name]) => !table.key.includes(name))).replace(TIME, ""),
    );
  return !asksForTwo && new Set(rows).size < rows.length;
}
