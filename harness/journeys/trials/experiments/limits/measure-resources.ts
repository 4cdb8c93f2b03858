/**
 * Tests whether a request uses up a stored number, such as a stock or a balance. We call such a number a resource.
 * The request must be refused when nothing is left, and must work as usual when enough is left.
 */

import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { type ChangedRow, tablesIn } from "../../../play/state/checkpoint.ts";
import { quantitiesOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { effectsOf } from "../bounds/step-effects.ts";
import { recordingOf } from "../rivals/recording.ts";
import type { ObjectKind, Sample } from "../states/object-kinds.ts";
import { levelAt, recordedPosition } from "../states/position.ts";
import type { Sender } from "../states/sender.ts";
import { isSameSubject } from "../states/subjects.ts";
import { withHeadroom } from "./resource-edits.ts";
import { type Level, type Resource, resourcesAmong } from "./resources.ts";

export interface Resources {
  readonly sure: readonly Resource[];
  /**
   * Numbers that may be a stock or a balance, although no experiment has proved it. For example, a request may still
   * work with a quota of 0, because 0 means "no limit". Idemproof refills these numbers only when they seem used up.
   */
  readonly possible: readonly Resource[];
}

type Result = "same" | "other" | "refused" | "unknown";

/** The most columns to test as a stock or a balance. Further columns are reported as `possible` without a test. */
const MEASURED_MAX = 8;

/** Caches each request's results, because a checkout, for example, is examined for its order and for its product. */
const resultsOf = onceFor((_: JourneyRequest) => new Map<string, Result>());

/**
 * Finds the numbers that a request uses up, such as a stock or a balance. `saved` has the columns that the snapshot
 * file already lists as such numbers. Those columns count as `sure`, even if the service no longer checks them.
 */
export async function resourcesOf(sender: Sender, kind: ObjectKind, action: Sample, saved: readonly string[]) {
  const from = recordedPosition(kind, action);
  const levelOf = (resource: Resource) => levelAt(from, action, resource) as Level;
  const resultWith = async (resource: Resource, headroom: number): Promise<Result> => {
    const [level, results] = [levelOf(resource), resultsOf(action.request)];
    const id = `${resource.site} ${level.id} ${level.headroom - headroom}`;
    if (!results.has(id)) {
      const edited = await sender.edit(from, [withHeadroom(resource, level, headroom)]);
      const sent = edited && (await sender.send(edited, action, { renews: [] }, "action"));
      results.set(id, sent ? compared(sender.route, action.request, sent.isSuccess && sent.trace.sent) : "unknown");
    }
    return results.get(id) as Result;
  };
  const verdictOn = async (resource: Resource): Promise<keyof Resources | undefined> => {
    const empty = await resultWith(resource, 0);
    if (empty !== "refused") return empty === "other" ? undefined : "possible";
    const [{ need }, { headroom }] = [resource, levelOf(resource)];
    const some = await resultWith(resource, resource.kind !== "stock" && headroom > need ? need : headroom + need);
    return some === "other" ? undefined : some === "refused" ? "possible" : "sure";
  };
  const guesses = guessesOf(sender.route, action.request).filter(
    (one) =>
      levelAt(from, action, one) &&
      (saved.includes(one.site) || !isOwnAmount(sender.route, kind, action, one, levelOf(one))),
  );
  const rankOf = ([one]: readonly [Resource, ...Resource[]]): number =>
    one.kind === "stock" || saved.includes(one.site) ? 0 : levelOf(one).headroom / one.need;
  const sites = [...grouped(guesses, ({ site }) => site).values()].sort((one, other) => rankOf(one) - rankOf(other));
  const found = { sure: [] as Resource[], possible: [] as Resource[] };
  for (const [at, ways] of sites.entries()) {
    let [resource, verdict]: [Resource, keyof Resources | undefined] = [ways[0], "possible"];
    for (const way of at < MEASURED_MAX ? ways : []) {
      verdict = await verdictOn(way);
      if (verdict === "sure") resource = way;
      if (verdict !== "possible") break;
    }
    if (verdict === "sure" || saved.includes(resource.site)) found.sure.push(resource);
    else if (verdict) found.possible.push(...ways);
  }
  return found;
}

function guessesOf(route: JourneyRoute, request: JourneyRequest): readonly Resource[] {
  const { changes, cellChanges } = effectsOf(route, request);
  const tables = tablesIn(request.before);
  const own = recordingOf(route)
    .rowsOf(request)
    .filter(({ place, before }) => before || changes.some((one) => one.place === place));
  const read = request.steps.flatMap((step) => step.tables);
  const references = new Set(own.flatMap(({ after = {} }) => Object.values(after)));
  // Also look at rows that may hold a limit: a referenced row such as a plan, or the only row of a settings table.
  const referred = [...tables].flatMap(([place, table]) => {
    if (!read.includes(baseNameOf(place)) || own.some((one) => one.place === place)) return [];
    return [...(table.rows.size === 1 ? table.rows.keys() : references)].flatMap((id): ChangedRow | [] => {
      const row = id === null ? undefined : table.rows.get(id);
      return row ? { place, table, id: id as string, before: row, after: row } : [];
    });
  });
  const states = recordingOf(route).all.flatMap((one) =>
    one.changes.length > 0 ? effectsOf(route, one).cellChanges : [],
  );
  const isState = ({ kind, place, column }: Resource): boolean =>
    (kind === "stock" ? cellChanges.filter(({ from, to }) => Number(from) - Number(to) !== 1) : states).some(
      (one) => one.place === place && one.column === column,
    );
  return resourcesAmong([...own, ...referred], tables).filter((one) => !isState(one));
}

/**
 * Whether a number is an object's own amount, such as an order's total, and not a stock. Idemproof refills stocks so
 * that requests can succeed. It must not raise an order's total, because that would only make the payment higher.
 */
function isOwnAmount(route: JourneyRoute, kind: ObjectKind, action: Sample, resource: Resource, { id, value }: Level) {
  const { request, object } = action;
  if (value <= 1) return false;
  if (resource.kind === "stock") {
    const isOfObject = object?.creator && object.place === resource.place && object.id === id;
    const equal = Object.values(object?.cells ?? {}).filter((one) => Number(one) === value);
    return Boolean(isOfObject) && value === resource.need && equal.length > 1 && !quantitiesOf(request).includes(value);
  }
  const earlier = recordingOf(route).before(request);
  const booksWhole = (one: JourneyRequest): boolean =>
    !quantitiesOf(one).includes(value) &&
    effectsOf(route, one).moves.some(({ amount = 0 }) => Math.abs(amount) === value);
  return (
    booksWhole(request) ||
    kind.samples.some(
      (one) => isSameSubject(one.object, object) && earlier.includes(one.request) && booksWhole(one.request),
    )
  );
}

/**
 * Compares the recorded request with a copy (`sent`) that ran after a stored number was edited. If the copy charges or
 * writes other amounts, the edited number was probably a price, and not a stock. Running balances are not compared.
 */
function compared(route: JourneyRoute, recorded: JourneyRequest, sent: JourneyRequest | false): Result {
  const [usual, now] = [effectsOf(route, recorded), sent && effectsOf(route, recorded, sent)];
  if (!now || now.changes.length === 0) return "refused";
  const hasSums = usual.moves.some((one) => one.now !== undefined);
  const isSame = usual.moves
    .filter((one) => !hasSums || one.now !== undefined || one.isCall)
    .every(
      ({ site, amount }) =>
        now.moves.some((one) => one.site === site && one.amount === amount) ||
        now.cellChanges.some((one) => Number(one.to) - Number(one.from) === amount),
    );
  return isSame ? "same" : "other";
}
