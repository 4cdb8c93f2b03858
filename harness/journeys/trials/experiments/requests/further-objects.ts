/**
 * Creates more objects like the one that a request acts on.
 * For `POST /orders/7/pay`, it repeats the request that created order 7.
 */

import { bodyFieldsOf } from "../../../../http/actions/request/body-fields.ts";
import { changed } from "../../../../http/actions/request/exact-request.ts";
import { bodyFields, fieldText } from "../../../../model/client/request-fields.ts";
import type { RaisedAmount } from "../../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { hasQuery, hidesReads, sequenceTrial } from "../../../plans/route-plans.ts";
import { type Checkpoint, changedRows, holds } from "../../../play/state/checkpoint.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { storedFormsOf } from "../../../record/stored-ids.ts";
import { type JourneyRoute, join } from "../../journey-route.ts";
import { hasUsualSize, withRaised } from "../limits/raised-amounts.ts";
import { type Series, type Siblings, withNewValues } from "./siblings.ts";
import { copyOf, withNewKey } from "./variants.ts";

/** A value of this length can identify a row from any column. A shorter value must be the row's primary key. */
const NAME_CHARACTERS_MIN = 12;

/** Caches the ids of the objects created for each checkpoint, so that a repeated trial addresses the same objects. */
const idsByCheckpoint = new WeakMap<Checkpoint, readonly string[]>();

interface Maker {
  readonly request: JourneyRequest;
  /** The JSON pointer to the new object's id in the response. */
  readonly pointer: string;
  readonly id: string;
}

/**
 * Creates up to `count - 1` more objects, and returns the recorded request with a copy for each.
 * Null if none could be created.
 */
export async function furtherObjects(
  route: JourneyRoute,
  count: number,
  raised?: RaisedAmount,
): Promise<Series | null> {
  const { request, checkpoints, plays } = route;
  const maker = request.isSigned ? undefined : makerOf(route);
  if (maker === undefined) return null;
  const making = withRaised(maker.request, raised);
  const initialState = `after ${count - 1} more ${making.name}`;
  const known = checkpoints.get(initialState);
  let ids = (known && idsByCheckpoint.get(known)) ?? [];
  for (const copies of [(number: number) => withNewKey(making, number), ...withNewValues(making)])
    if (ids.length < 2) ids = await madeIds(route, maker, copies, count);
  if (ids.length < 2) return null;
  if (known === undefined) idsByCheckpoint.set(await plays.keepAs(initialState), ids);
  const nth = (number: number) => {
    if (number === 1) return request;
    const { request: keyed, key } = withNewKey(request, number);
    const object = count === 2 ? "another object" : `object ${number}`;
    const words = `for ${object}${raised ? ` (${raised.times} times its ${raised.field})` : ""}`;
    return { ...copyOf(request, words, withId(keyed, maker.id, ids[number - 1] ?? maker.id) ?? keyed), key };
  };
  return { nth, length: ids.length, from: { story: initialState } };
}

/**
 * Creates objects until there are `count`, and leaves them in the stores.
 * Returns their ids, starting with the recorded object's.
 */
async function madeIds(route: JourneyRoute, maker: Maker, copies: Siblings, count: number): Promise<readonly string[]> {
  let ids: string[] = [];
  await route.plays.send(sequenceTrial("clean", []), async (play) => {
    for (ids = [maker.id]; ids.length < count; ) {
      const [read] = await play.send([join(route, copies(ids.length))], 0);
      const outcome = play.outcomes.at(-1);
      const id = outcome?.kind === "responded" && fieldText(bodyFields(outcome.body.text, ""), maker.pointer);
      if (read?.reading !== "success" || !id || ids.includes(id)) return;
      if (ids.length === 1 && !(await hasUsualSize(play, maker.request))) return;
      ids.push(id);
    }
  });
  return ids;
}

/**
 * Whether the first two requests of the series can conflict: they change the same row,
 * or one may read what the other writes.
 */
export async function shareState(route: JourneyRoute, { nth, from }: Series): Promise<boolean> {
  const { name, records } = route.run;
  const other = await route.baselines.of([join(route, nth(2))], from);
  if (other.play.open.length > 0) return false;
  const { changes } = (await route.baselines.of([name], from)).trial.end;
  const readsOf = (place: string) =>
    other.points.filter((one) => (one.at.kind === "read" || hasQuery(one)) && one.tables.includes(baseNameOf(place)));
  // Assume a conflict if we cannot see which tables the second request reads, as with SQLite, a view, or a trigger.
  if (other.points.length === 0 || other.points.some(hidesReads)) return true;
  return other.trial.end.changes
    .filter(({ place, kind }) => kind !== "call" && !records.includes(place))
    .some(({ kind, place, row }) => {
      const reads = readsOf(place);
      if (kind === "insert") return reads.length > 0;
      // Assume that a single read without an aggregate fetches only the request's own row.
      const readsOthers = reads.length > 1 || /\b(sum|count|max)\b/.test(reads[0]?.at.statement?.name ?? "");
      return readsOthers || changes.some((one) => one.place === place && one.row === row);
    });
}

/**
 * Finds the latest earlier request that created an object whose id this request uses.
 * It prefers an object that this request changes.
 */
export function makerOf({ request, all }: JourneyRoute): Maker | undefined {
  const earlier = all.slice(0, all.indexOf(request)).filter((one) => !one.isSigned && one.answer !== "untested");
  const changedByIt = changedRows(request.before, request.settled);
  const makers = earlier.reverse().flatMap((one) => {
    if (!one.changes.some(({ kind }) => kind === "insert")) return [];
    const fields = bodyFields(one.response.body.text, "");
    const rows = changedRows(one.before, one.settled).filter(({ before }) => before === undefined);
    return [...fields.keys()].flatMap((pointer) => {
      const id = fieldText(fields, pointer) ?? "";
      const named = rows.filter(({ table, after = {} }) =>
        id.length >= NAME_CHARACTERS_MIN
          ? storedFormsOf(id).some((form) => Object.values(after).includes(form) && !holds(one.before, form))
          : table.key.length === 1 &&
            storedFormsOf(id).includes(after[table.key.join()] ?? "") &&
            pointer.toLowerCase().endsWith("id"),
      );
      if (named.length === 0 || withId(request.request, id, id) === undefined) return [];
      const isChanged = named.some((row) => changedByIt.some((own) => own.place === row.place && own.id === row.id));
      return { request: one, pointer, id, isChanged };
    });
  });
  return makers.find(({ isChanged }) => isChanged) ?? makers[0];
}

/** Replaces an id in the request's path or body. Returns undefined if neither contains the id. */
function withId(request: HttpRequest, id: string, other: string): HttpRequest | undefined {
  const parts = request.path.split(/([/?&=])/);
  if (parts.includes(id))
    return changed(request, { path: parts.with(parts.lastIndexOf(id), encodeURIComponent(other)).join("") });
  const field = bodyFieldsOf(request).find(({ value }) => String(value) === id);
  return field?.set(typeof field.value === "number" ? Number(other) : other);
}
