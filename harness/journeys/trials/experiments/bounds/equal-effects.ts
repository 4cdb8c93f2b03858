/** Plans a request alone if it seems to repeat a step: it has equal calls or bookings, or twice its amount. */

import { isDeepStrictEqual } from "node:util";
import { firstOfEach, grouped } from "../../../../core/grouped.ts";
import type { EffectBound, EffectPattern } from "../../../../model/run/effect-bound.ts";
import { EFFECT } from "../../../../model/run/effect-bound.ts";
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { TIME } from "../../../../model/text/dates.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import { partsOf, quantitiesOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { copyOf } from "../requests/variants.ts";
import { isStrict } from "./answers.ts";
import type { BoundPlan } from "./bound-plan.ts";
import { boundPlan } from "./bound-plan.ts";

export async function equalEffectPlans(route: JourneyRoute): Promise<readonly BoundPlan[]> {
  const { request, run, baselines, comparison } = route;
  const { trial, points } = await baselines.of([run.name]);
  const { changes } = trial.end;
  const effects = run.judge.bookingsIn(run.record(), changes);
  const amounts = quantitiesOf(request);
  const boundsAt = async ({ place, column }: EffectPattern): Promise<readonly EffectBound[]> => {
    const own = changes.filter((one) => one.place === place);
    if (column === undefined) {
      const alike = [...grouped(own, ({ cells }) => String(Object.entries(cells).sort())).values()];
      const twins = alike.map(equalOnesIn).find(({ length }) => length > 1) ?? [];
      const [twin] = twins;
      if (twin === undefined || !(isStrict(route, "equalEffects") || hasEqualRows(request, place))) return [];
      if (await asksFor(route, twins.length, own)) return [];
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
  };
  const bounds: EffectBound[] = [];
  for (const effect of onePerSite(effects)) bounds.push(...(await boundsAt(effect)));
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

/**
 * Whether the request lists one thing several times, or asks for `count` of a thing. A field may equal `count` by
 * chance, so it counts only if a copy with a smaller number has fewer effects than the original (`own`).
 */
async function asksFor(route: JourneyRoute, count: number, own: readonly StateChange[]): Promise<boolean> {
  const { request, baselines } = route;
  const fields = partsOf(request.request, request.route).filter((one) => one.place === "field");
  const items = fields.map(({ name, value }) => `${name.replace(/\d+/g, "")}=${value}`);
  if (new Set(items).size < items.length) return true;
  for (const { name, value, setIn } of fields.filter((one) => String(one.value) === String(count))) {
    const fewer = setIn(request.request, typeof value === "number" ? count - 1 : String(count - 1));
    const { trial } = await baselines.of([join(route, copyOf(request, `with a smaller ${name}`, fewer))]);
    const { length } = trial.end.changes.filter(({ place }) => place === own[0]?.place);
    // A refused copy, such as one with a broken signature, has no effects and proves nothing. The owner must decide.
    if (length > 0 && length < own.length) return true;
  }
  return false;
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
